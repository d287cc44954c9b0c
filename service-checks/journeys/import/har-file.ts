/** Opens a HAR file in each form that Playwright writes: with its bodies inside, next to it, or together in a ZIP file. */
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { unzipSync } from 'fflate'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { LIMITS } from '../format/journey.ts'
import { readLimitedBytes } from '../format/limited-file.ts'
import { type HarContents, parseHar } from './har.ts'
import { decodeInput } from '../../../sim/encoding/text.ts'

/** A HAR file may come from someone else, and must not bring other files of this machine into a journey. */
const ATTACHMENT_NAME = /^\w[\w.-]*$/

function unzipped(bytes: Uint8Array, path: string): Map<string, Uint8Array> {
  let sizeBytes = 0
  const filter = ({ originalSize }: { originalSize: number }): boolean => (sizeBytes += originalSize) <= LIMITS.harBytes
  let files: Record<string, Uint8Array>
  try {
    files = unzipSync(bytes, { filter })
  } catch (error) {
    throw new UsageError('bad-har', `${path} is a damaged ZIP file: ${(error as Error).message}.`)
  }
  if (sizeBytes > LIMITS.harBytes)
    throw new UsageError('too-large', `${path} holds more than ${LIMITS.harBytes / 2 ** 20} MiB.`)
  return new Map(Object.entries(files))
}

export function readHar(path: string, wantedHost?: string): HarContents {
  const bytes = readLimitedBytes(path, LIMITS.harBytes)
  if (bytes.toString('latin1', 0, 2) !== 'PK')
    return parseHar(decodeInput(bytes, path), path, wantedHost, (name) => {
      const file = join(dirname(path), name)
      return ATTACHMENT_NAME.test(name) && existsSync(file) ? readLimitedBytes(file, LIMITS.harBytes) : undefined
    })
  const files = unzipped(bytes, path)
  const har = [...files].find(([name]) => name.endsWith('.har'))?.[1]
  if (har === undefined) throw new UsageError('bad-har', `${path} is a ZIP file that has no HAR file in it.`)
  return parseHar(decodeInput(har, path), path, wantedHost, (name) => files.get(name))
}
