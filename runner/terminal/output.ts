import { Console } from 'node:console'
import { ExitCode } from './exit-code.ts'

export function print(text: string): void {
  process.stdout.write(text.endsWith('\n') ? text : `${text}\n`)
}

/** Prints text that may consist of millions of small strings. */
export function printPieces(chunks: Iterable<string>): void {
  for (const chunk of inChunks(chunks)) process.stdout.write(chunk)
}

const CHUNK_CHARACTERS = 1 << 16

/** Joins small strings into larger chunks, to reduce the number of writes. */
export function* inChunks(chunks: Iterable<string>): Generator<string> {
  let chunk = ''
  for (const piece of chunks) {
    chunk += piece
    if (chunk.length < CHUNK_CHARACTERS) continue
    yield chunk
    chunk = ''
  }
  if (chunk !== '') yield chunk
}

export function printJson(document: object): void {
  print(JSON.stringify(document, undefined, 2))
}

export function warn(sentence: string): void {
  process.stderr.write(`petrel: ${sentence}\n`)
}

/**
 * Keeps the process running after output errors. A closed pipe is ignored. Other errors, such as a full disk, print a
 * warning and turn a successful exit code into a failure.
 */
export function outliveReaders(): void {
  process.stderr.on('error', () => undefined)
  let isReported = false
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE' || isReported) return
    isReported = true
    warn(`the output can't be written: ${error.message}.`)
    process.once('exit', (code) => {
      if (code === ExitCode.pass) process.exitCode = ExitCode.internal
    })
  })
}

/** Exits a server after a second, which lets its last output drain without waiting for a stalled reader. */
export function endWithoutReaders(): void {
  setTimeout(() => process.exit(), 1_000).unref()
}

/** Keeps logging by user code out of machine-readable output. */
export function sendConsoleToStderr(): void {
  globalThis.console = new Console(process.stderr, process.stderr)
}
