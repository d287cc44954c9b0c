import { appendFile, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { PeerService } from '../../../runtime/host/services.ts'
import type { Log } from '../../../runtime/log/log.ts'
import type { Desk } from '../files/desk.ts'
import type { FileStore } from '../files/file-store.ts'
import type { FoundFile } from '../../../nodes/distrisearch/messages/requests.ts'
import { isOfSystem } from '../../../nodes/distrisearch/files/version.ts'
import { listFiles } from '../files/lookup.ts'
import { extractionOf } from '../files/upload-id.ts'
import { EXTRACTOR_VERSION, type Problem } from '../extraction/extracted-text.ts'
import { openFile } from '../files/file-reader.ts'
import { patience, pause } from '../files/patience.ts'
import { unlessMissing } from '../files/reading.ts'
import { keepTrying } from './keep-trying.ts'
import { makePrivateFolder } from '../../../runtime/disk/make-folder.ts'

const POLL_MS = 5_000
const PASS_EVERY_MS = 600_000
const STORE_TIMEOUT_MS = 60_000
/** The maximum number of reindexing attempts per file. The count resets when the node restarts. */
const MAX_RETRIES = 3
const TRANSIENT: ReadonlySet<Problem | undefined> = new Set(['timeout', 'interrupted', 'unreadable'] as const)

export interface ReindexerOptions {
  readonly dataDirectory: string
  readonly desk: Desk
  readonly store: FileStore
  readonly log: Log
  /** This node's URL. */
  readonly url: string
}

/** On the coordinator, extracts text again from files that an earlier release read or whose extraction was cut short. */
export class Reindexer implements PeerService {
  private readonly options: ReindexerOptions
  private readonly folder: string
  private readonly closing = new AbortController()
  private readonly attempts = new Map<string, number>()
  private running: Promise<void> | undefined
  private nextPassMs = 0
  private isRequested = false

  constructor(options: ReindexerOptions) {
    this.options = options
    this.folder = join(options.dataDirectory, 'reindex')
  }

  async start(): Promise<void> {
    this.running = this.run()
  }

  receive(): void {}

  async stop(): Promise<void> {
    this.closing.abort()
    await this.running
  }

  /** Schedules a pass on this node, whether or not it is the coordinator. */
  request(): void {
    this.isRequested = true
  }

  private async run(): Promise<void> {
    while (await pause(POLL_MS, this.closing.signal)) {
      if (!this.isRequested && !(await this.isDue())) continue
      this.isRequested = false
      this.nextPassMs = performance.now() + PASS_EVERY_MS
      await keepTrying('Reindexing', this.options.log, this.closing.signal, () => this.pass())
    }
  }

  private async isDue(): Promise<boolean> {
    if (performance.now() < this.nextPassMs) return false
    const { nodes = [] } = await this.options.desk.ask({ type: 'NODES' })
    return nodes.some(({ url, isCoordinator }) => url === this.options.url && isCoordinator)
  }

  private async pass(): Promise<void> {
    // A file whose text turns out the same is not stored again, so only this list says that it was checked.
    const checkedFile = join(this.folder, `checked-${EXTRACTOR_VERSION}`)
    const checkedText = (await unlessMissing(readFile(checkedFile, 'utf8'))) ?? ''
    const checked = new Set(checkedText.split('\n'))
    for await (const file of listFiles(this.options.desk)) {
      if (this.closing.signal.aborted) return
      const { upload, node, path } = file
      const { version, problem } = extractionOf(upload)
      const isOld = version < EXTRACTOR_VERSION && !checked.has(upload)
      const attempts = this.attempts.get(upload) ?? 0
      if (isOfSystem(file) || attempts >= MAX_RETRIES || !(isOld || TRANSIENT.has(problem))) continue
      try {
        await this.reindex(file)
        // An attempt that a full disk or a missing quorum has ended does not count, so the next pass repeats it.
        this.attempts.set(upload, attempts + 1)
        if (isOld) await appendFile(checkedFile, `${upload}\n`)
      } catch (error) {
        this.options.log.warn({ path }, `Could not reindex ${node}/${path}: ${(error as Error).message}`)
      }
    }
  }

  private async reindex({ node, path, type }: FoundFile): Promise<void> {
    const { desk, store } = this.options
    const { signal } = this.closing
    const opened = await openFile(desk, { node, path }, ({ content }) => ({ first: 0, last: content!.sizeBytes - 1 }))
    if ('status' in opened) throw new Error(opened.message)
    makePrivateFolder(this.folder)
    const copy = join(this.folder, `copy.${type.replaceAll(/\W/g, '_')}`)
    try {
      await writeFile(copy, opened.bytes, { signal })
      await store.reindex(opened.file, copy, patience(STORE_TIMEOUT_MS, signal))
    } finally {
      await rm(copy, { force: true })
    }
  }
}
