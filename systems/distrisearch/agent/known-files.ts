import { appendFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { z } from 'zod'
import { replaceDurably } from '../../../runtime/disk/durable.ts'
import { makePrivateFolder } from '../../../runtime/disk/make-folder.ts'
import { parseJson, readTextIfThere } from '../files/reading.ts'
import type { WatchedFile } from '../watching/watched-file.ts'

/** The last stored version of a file. */
export interface KnownFile extends WatchedFile {
  readonly revision: number
  /** True if some of the file's text is not searchable. */
  readonly hasProblem?: boolean
}

/** Releases up to 0.9 wrote no such first line. They did not check files for keys, so their lists are ignored. */
const HEADER = '{"knownFiles":2}'

const lineSchema = z.looseObject({ path: z.string(), contentHash: z.string(), modifiedMs: z.number() })

/** The log is compacted once it has this many obsolete lines. */
const MAX_OBSOLETE_LINES = 10_000

/**
 * The watched files that are stored in the cluster. Their log on disk is only a cache, which saves reading unchanged files
 * after a restart. The cluster says what is stored, so the log may lose any line.
 */
export class KnownFiles {
  readonly files = new Map<string, KnownFile>()
  private readonly path: string
  private lines = 0

  /** @param stored the files that the cluster has */
  constructor(path: string, stored: Iterable<KnownFile>) {
    this.path = path
    const cached = readCache(path)
    for (const file of stored) {
      const known = cached.get(file.path)
      const isSame = known?.contentHash === file.contentHash && known.modifiedMs === file.modifiedMs
      this.files.set(file.path, isSame ? { ...known, ...file } : file)
    }
    makePrivateFolder(dirname(path))
    this.rewrite()
  }

  add(file: KnownFile): void {
    this.files.set(file.path, file)
    if (this.lines - this.files.size > MAX_OBSOLETE_LINES) return this.rewrite()
    this.lines++
    appendFileSync(this.path, `${JSON.stringify(file)}\n`)
  }

  private rewrite(): void {
    const lines = Array.from(this.files.values(), (file) => JSON.stringify(file))
    replaceDurably(this.path, `${[HEADER, ...lines].join('\n')}\n`)
    this.lines = lines.length
  }
}

function readCache(path: string): ReadonlyMap<string, KnownFile> {
  const [header, ...lines] = (readTextIfThere(path) ?? '').split('\n')
  const files = header === HEADER ? lines.flatMap((line) => lineSchema.safeParse(parseJson(line)).data ?? []) : []
  return new Map(files.map((file) => [file.path, file as unknown as KnownFile]))
}

export function knownFilesPath(dataDirectory: string): string {
  return join(dataDirectory, 'watched', 'files')
}
