import type { QueryCodec } from '../engine/driver.ts'
import { redisCodec } from './commands.ts'

export type CommandListener = (words: readonly string[], isFromScript: boolean) => void

/** For example `1700000000.000001 [0 lua] "GET" "a"`. */
const LINE = /^[\d.]+ \[\d+ ([^\]]*)\] (.*)/s
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', a: '\x07', b: '\b' }

function unescaped(word: string): string {
  return word.replaceAll(/\\(?:x(..)|(.))/g, (_, hex?: string, letter: string = '') =>
    hex === undefined ? (ESCAPES[letter] ?? letter) : String.fromCharCode(Number.parseInt(hex, 16)),
  )
}

/** The codec of a connection that sends MONITOR, after which the server lists every command that it runs. */
export function monitorCodec(password: string | undefined, onCommand: CommandListener): QueryCodec {
  const codec = redisCodec(password)
  return {
    encode: codec.encode,
    decode: (bytes) =>
      codec.decode(bytes).filter((outcome) => {
        const [, client, command] = ('value' in outcome ? LINE.exec(String(outcome.value)) : null) ?? []
        if (command === undefined) return true
        const words = Array.from(command.matchAll(/"([^"\\]*(?:\\.[^"\\]*)*)"/g), ([, word]) => unescaped(word!))
        onCommand(words, client === 'lua')
        return false
      }),
  }
}
