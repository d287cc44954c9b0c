import { setMaxListeners } from 'node:events'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { FileName } from '../../../nodes/distrisearch/files/version.ts'
import type { Millis, Tagged } from '../../../sim/machine/machine.ts'
import { passiveService, type PeerService } from '../../../runtime/host/services.ts'
import type { Log } from '../../../runtime/log/log.ts'
import { type FileChange, FolderWatcher, type WatchProblem } from '../watching/folder-watcher.ts'
import type { WatchedFile } from '../watching/watched-file.ts'
import type { Desk } from '../files/desk.ts'
import { type FileStore, NotStored } from '../files/file-store.ts'
import type { Patience } from '../files/patience.ts'
import type { Records } from '../access/records.ts'
import { type FolderReport, FolderReporter } from './folder-reports.ts'
import { hostPathOf } from './problems.ts'
import { Crew, type CrewLimits } from './crew.ts'
import { folderName } from './folder-name.ts'
import { KnownFiles, knownFilesPath } from './known-files.ts'

export interface FolderAgentOptions {
  readonly folder: string
  /** The folder's path on the host, if the node runs in a container. */
  readonly hostFolder?: string | undefined
  /** This node's URL. */
  readonly url: string
  readonly records: Records
  readonly dataDirectory: string
  readonly desk: Desk
  readonly store: FileStore
  readonly log: Log
}

/** Stores mostly wait for quorums, so many can run at once. The weight limits the memory for their chunks and text. */
const CONCURRENCY: CrewLimits = { things: 64, weight: 64 << 20 }
/** Caps a file's weight, because larger files are streamed. */
const MAX_WEIGHT = 8 << 20
const POLL_INTERVAL_MS: Millis = 250
/** The attempts per change, with exponential backoff. A missing quorum is retried without limit. */
const MAX_ATTEMPTS = 4
const RETRY_MS: Millis = 1_000

/** Watches a folder and mirrors its changes to the ring. */
class FolderAgent implements PeerService {
  private readonly options: FolderAgentOptions
  private readonly folder: string
  private readonly hostFolder: string
  private readonly crew = new Crew(CONCURRENCY)
  private readonly closing = new AbortController()
  private readonly deadline: Patience = { untilMs: Infinity, signal: this.closing.signal }
  private running: Promise<void> = Promise.resolve()
  private known: KnownFiles | undefined
  private node = ''
  private readonly skipped = new Set<string>()
  /** Why the last change of a path could not be stored. */
  private readonly failures = new Map<string, WatchProblem>()

  constructor(options: FolderAgentOptions) {
    this.options = options
    this.folder = resolve(options.folder)
    this.hostFolder = options.hostFolder ?? this.folder
    // Every file in flight listens to this signal.
    setMaxListeners(0, this.closing.signal)
  }

  async start(): Promise<void> {
    // Not awaited: `run` needs the machine, which starts after its peer services.
    this.running = this.run().catch((error: unknown) =>
      this.options.log.error({ folder: this.folder, error: String(error) }, 'stopped watching the folder'),
    )
  }

  receive(_message: Tagged): void {}

  async stop(): Promise<void> {
    this.closing.abort()
    await this.running
  }

  private async run(): Promise<void> {
    const { dataDirectory, desk, records, log } = this.options
    this.node = await ownName(desk, dataDirectory, this.closing.signal)
    if (this.isClosing) return
    const known = new KnownFiles(knownFilesPath(dataDirectory))
    this.known = known
    await this.removePreviousFolder(known)
    const startedMs = performance.now()
    this.note('watches', `watches ${this.hostFolder}`, { folder: this.hostFolder, files: known.files.size })
    const watcher = new FolderWatcher({
      folder: this.folder,
      known: known.files.values(),
      ...(known.origin?.place === undefined ? {} : { knownPlace: known.origin.place }),
      onChange: (change) => this.begin(change),
      onProblem: (problem) => this.reportProblem(problem),
    })
    const reporter = new FolderReporter(records, this.node, log)
    const reporting = reporter.follow(() => this.reportOf(watcher), this.closing.signal)
    await watcher.scanned
    await this.crew.rest()
    // The summary below refers the user to the report.
    if (!this.isClosing) await reporter.publish(this.reportOf(watcher))
    known.origin = { folder: this.folder, place: watcher.place }
    const seconds = Math.round((performance.now() - startedMs) / 1_000)
    const { size: files } = known.files
    const problems = [...known.files.values()].filter(({ hasProblem }) => hasProblem).length
    const { size: skipped } = this.skipped
    const summary =
      skipped === 0
        ? `has stored all ${files} files of the folder`
        : `has stored ${files} files and skipped ${skipped} entries`
    if (!this.isClosing) this.note('has stored', summary, { files, seconds, problems, skipped })
    await reporting
    await watcher.close()
    await this.crew.rest()
    known.close()
  }

  private get isClosing(): boolean {
    return this.closing.signal.aborted
  }

  /** If the node previously watched another folder, deletes that folder's files from the ring. */
  private async removePreviousFolder(known: KnownFiles): Promise<void> {
    if (known.origin === undefined || known.origin.folder === this.folder) {
      known.origin ??= { folder: this.folder }
      return
    }
    const { folder } = known.origin
    this.options.log.info(
      { folder, files: known.files.size },
      'the watched folder has changed: deleting the files of the previous one from the cluster',
    )
    for (const path of Array.from(known.files.keys())) {
      await this.begin({ kind: 'deleted', path })
    }
    await this.crew.rest()
    known.origin = { folder: this.folder }
  }

  private begin(change: FileChange): Promise<void> {
    const weight = change.kind === 'deleted' ? 0 : Math.min(2 * change.file.sizeBytes, MAX_WEIGHT)
    return this.crew.begin(pathsOf(change), weight, () => this.applyChange(change))
  }

  /** Never rejects. */
  private async applyChange(change: FileChange): Promise<void> {
    const path = change.kind === 'deleted' ? change.path : change.file.path
    for (const changed of pathsOf(change)) this.failures.delete(changed)
    for (let tries = 1; !this.isClosing; tries++) {
      try {
        if (change.kind !== 'deleted') await this.store(change.file)
        if (change.kind === 'moved') await this.remove(change.from)
        if (change.kind === 'deleted') await this.remove(path)
        return
      } catch (error) {
        const { code, message } = error as NodeJS.ErrnoException
        // The file has been deleted since. The watcher reports that separately.
        if (code === 'ENOENT' || this.isClosing) return
        if (tries === MAX_ATTEMPTS || error instanceof NotStored) {
          const failure = { path, message: `Skipped: ${message}.` }
          this.failures.set(path, failure)
          this.reportProblem(failure)
          return
        }
        await setTimeout(RETRY_MS * 2 ** tries, undefined, { signal: this.closing.signal }).catch(() => undefined)
      }
    }
  }

  private async store(watched: WatchedFile): Promise<void> {
    const { path, modifiedMs } = watched
    const before = this.known!.files.get(path)
    // Only the inode or ctime has changed, as after chmod or a remount.
    if (before?.contentHash === watched.contentHash && before.modifiedMs === modifiedMs) {
      this.known!.add({ ...before, ...watched })
      return
    }
    const lastRevision = before?.revision ?? 0
    const source = { absolutePath: join(this.folder, path), modifiedMs, lastRevision }
    const { file, problem } = await this.options.store.store(this.nameOf(path), source, this.deadline)
    this.known!.add({
      ...watched,
      contentHash: file.content!.hash,
      revision: file.revision,
      hasProblem: problem !== undefined,
    })
    if (problem !== undefined) this.options.log.info({ path, reason: problem }, 'a file is not fully searchable')
  }

  private async remove(path: string): Promise<void> {
    const { revision = 0 } = this.known!.files.get(path) ?? {}
    await this.options.store.remove(this.nameOf(path), revision, this.deadline)
    this.known!.remove(path)
  }

  private nameOf(path: string): FileName {
    return { node: this.node, path }
  }

  private reportProblem({ path, message }: WatchProblem): void {
    if (message.startsWith('Skipped')) this.skipped.add(path)
    const hostPath = hostPathOf(this.hostFolder, path)
    const detail = { path: hostPath, problem: message }
    this.options.log.warn({ note: 'folder/watching', detail }, `${hostPath}: ${message}`)
  }

  private reportOf(watcher: FolderWatcher): FolderReport {
    const problems = [...watcher.currentProblems(), ...this.failures.values()]
    return { url: this.options.url, hostFolder: this.hostFolder, problems }
  }

  /** Logs in the format of machine notes, so that `petrel up` shows the event. */
  private note(event: string, sentence: string, detail: object): void {
    this.options.log.info({ note: `folder/${event}`, detail }, sentence)
  }
}

function pathsOf(change: FileChange): readonly string[] {
  if (change.kind === 'deleted') return [change.path]
  return change.kind === 'moved' ? [change.file.path, change.from] : [change.file.path]
}

/** Waits until the node is a member and returns the name under which its files are stored. */
async function ownName(desk: Desk, dataDirectory: string, signal: AbortSignal): Promise<string> {
  while (!signal.aborted) {
    const { nodes = [] } = await desk.ask({ type: 'NODES' })
    const self = nodes.find(({ isSelf }) => isSelf)
    const name = self && (await folderName(desk, dataDirectory, self.name))
    if (name !== undefined) return name
    await setTimeout(POLL_INTERVAL_MS, undefined, { signal }).catch(() => undefined)
  }
  return ''
}

/** The agent of a node's folder. Without a folder, it only withdraws the problems that it reported for an earlier one. */
export function agentFor(folder: string | undefined, options: Omit<FolderAgentOptions, 'folder'>): PeerService {
  if (folder !== undefined) return new FolderAgent({ ...options, folder })
  const { dataDirectory, desk, records, log } = options
  const closing = new AbortController()
  let running: Promise<void> | undefined
  const withdraw = async (): Promise<void> =>
    new FolderReporter(records, await ownName(desk, dataDirectory, closing.signal), log).withdraw(closing.signal)
  return {
    ...passiveService,
    async start() {
      if (existsSync(knownFilesPath(dataDirectory))) running = withdraw()
    },
    async stop() {
      closing.abort()
      await running
    },
  }
}
