import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { z } from 'zod'
import { versionSchema } from '../../../nodes/distrisearch/files/version-schema.ts'
import type { FileVersion } from '../../../nodes/distrisearch/files/version.ts'
import { parseJson } from '../files/reading.ts'
import { NotDone } from './node-client.ts'

/** Format 1 has neither the cluster's id nor a last line with a count and checksum. */
const FORMAT = 2

const headerSchema = z.object({
  petrelCheckpoint: z.int(),
  cluster: z.string().optional(),
  takenAt: z.string().optional(),
})
const trailerSchema = z.object({ count: z.int(), sha256: z.string() })

export async function writeManifest(
  path: string,
  cluster: string | undefined,
  files: AsyncIterable<FileVersion>,
): Promise<void> {
  const hash = createHash('sha256')
  const lineOf = (value: object): string => {
    const line = `${JSON.stringify(value)}\n`
    hash.update(line)
    return line
  }
  async function* lines(): AsyncIterable<string> {
    let count = 0
    yield lineOf({ petrelCheckpoint: FORMAT, cluster, takenAt: new Date().toISOString() })
    for await (const file of files) {
      count++
      yield lineOf(file)
    }
    yield `${JSON.stringify({ count, sha256: hash.digest('hex') })}\n`
  }
  await writeFile(path, lines(), { mode: 0o600, flush: true })
}

/** The list of files in one checkpoint, as JSON lines. */
export class Manifest {
  readonly path: string
  /** What the last complete run of `files()` found wrong. */
  damage: string[] = []

  constructor(path: string) {
    this.path = path
  }

  /** Reads the header. Returns undefined if it is damaged. */
  async header(): Promise<z.infer<typeof headerSchema> | undefined> {
    const lines = linesOf(this.path)
    const header = headerSchema.safeParse(parseJson((await lines.next()).value ?? '')).data
    await lines.return(undefined)
    if ((header?.petrelCheckpoint ?? 0) > FORMAT)
      throw new NotDone(`${this.path} was written by a newer version of Petrel; upgrade to use it`)
    return header
  }

  /** Yields every entry that is still readable. */
  async *files(): AsyncIterable<FileVersion> {
    const header = await this.header()
    const hash = createHash('sha256')
    let [number, count, isVerified] = [0, 0, false]
    this.damage = []
    for await (const line of linesOf(this.path)) {
      number++
      const value = parseJson(line)
      const file = versionSchema.safeParse(value).data
      const trailer = file === undefined ? trailerSchema.safeParse(value).data : undefined
      isVerified = trailer?.count === count && trailer.sha256 === hash.copy().digest('hex')
      hash.update(`${line}\n`)
      if (file !== undefined) {
        count++
        yield file
      } else if ((number === 1 ? header : trailer) === undefined)
        this.damage.push(`${this.path}: line ${number} is unreadable`)
    }
    const hasTrailer = header?.petrelCheckpoint !== 1 || header.takenAt !== undefined
    if (hasTrailer && !isVerified)
      this.damage.push(`${this.path}: the list is truncated or altered, so files may be missing`)
  }
}

/** Splits a file into lines. Recent versions of `readline` also split at U+2028, which JSON leaves unescaped. */
async function* linesOf(path: string): AsyncGenerator<string, undefined> {
  let rest = ''
  for await (const chunk of createReadStream(path, 'utf8')) {
    const lines = (chunk as string).split('\n')
    lines[0] = rest + lines[0]
    rest = lines.pop()!
    for (const line of lines) yield line.trimEnd()
  }
  if (rest !== '') yield rest
}
