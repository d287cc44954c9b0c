import { readFileSync, statSync } from 'node:fs'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { decodeInput } from '../../../sim/encoding/text.ts'

export function readLimitedBytes(path: string, maxBytes: number): Buffer {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats?.isFile() !== true) throw new UsageError('no-such-file', `${path} is not a file.`)
  if (stats.size > maxBytes) throw new UsageError('too-large', `${path} is larger than ${maxBytes / 2 ** 20} MiB.`)
  return readFileSync(path)
}

export function readLimitedFile(path: string, maxBytes: number): string {
  return decodeInput(readLimitedBytes(path, maxBytes), path)
}
