import { readFileSync, statSync } from 'node:fs'
import { UsageError } from '../../../sim/validation/usage-error.ts'

export function readLimitedBytes(path: string, maxBytes: number): Buffer {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats?.isFile() !== true) throw new UsageError('no-such-file', `${path} is not a file.`)
  if (stats.size > maxBytes) throw new UsageError('too-large', `${path} is larger than ${maxBytes / 2 ** 20} MiB.`)
  return readFileSync(path)
}

/** UTF-8, or UTF-16 as PowerShell writes it. The result has no byte order mark. */
export function decodedText(bytes: Uint8Array): string {
  return new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8').decode(bytes)
}

export function readLimitedFile(path: string, maxBytes: number): string {
  return decodedText(readLimitedBytes(path, maxBytes))
}
