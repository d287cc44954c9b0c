import { setMaxListeners } from 'node:events'
import { join } from 'node:path'
import type { FileName } from '../../../nodes/distrisearch/files/version.ts'
import type { FoundFile } from '../../../nodes/distrisearch/messages/requests.ts'
import type { Log } from '../../../runtime/log/log.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import type { Records } from '../access/records.ts'
import type { Desk } from '../files/desk.ts'
import type { FileStore } from '../files/file-store.ts'
import { listFiles } from '../files/lookup.ts'
import { NotStored } from '../files/not-stored.ts'
import { type Patience, pause } from '../files/patience.ts'
import { extractionOf, isCopyId } from '../files/upload-id.ts'
import { type FileChange, FolderWatcher, type WatchProblem } from '../watching/folder-watcher.ts'
import type { WatchedFile } from '../watching/watched-file.ts'
import { Crew, type CrewLimits } from './crew.ts'
import { type FolderReport, FolderReporter } from './folder-reports.ts'
import { keepTrying } from './keep-trying.ts'
import { type KnownFile, KnownFiles, knownFilesPath } from './known-files.ts'
import { hostPathOf } from './problems.ts'
import type { StoredSecrets } from './stored-secrets.ts'
import { savePlaces, type WatchedFolder } from './watched-folders.ts'

export interface MirrorServices {
  /** This node's URL. */
  readonly url: string
  readonly records: Records
  readonly dataDirectory: string
  readonly desk: Desk
  readonly store: FileStore
  readonly secrets: StoredSecrets
  readonly log: Log
}

/** Stores mostly wait for quorums, so many can run at once. The weight limits the memory for their chunks and text. */
const CONCURRENCY: CrewLimits = { things: 64, weight: 64 << 20 }
/** Caps a file's weight, because larger files are streamed. */
const MAX_WEIGHT = 8 << 20
/** The wait before a change that has failed is tried again. A missing quorum is retried within the attempt. */
const RETRY_MS = { first: 1_000, longest: 60_000 } as const
/** The wait between comparisons with the cluster. It doubles, because most differences surface soon after a start. */
const COMPARE_MS = { first: 5_000, longest: 300_000 } as const

interface Failure {
  /** Undefined for the old name of a moved file, whose problem is listed under the new one. */
  readonly problem?: WatchProblem
  /** What the watcher must look at again. Empty if another attempt would fail too. */
  readonly files: readonly WatchedFile[]
}

/** Makes the cluster hold what a folder holds, until the node stops or an error ends the attempt. */
export class FolderMirror {
  private readonly options: MirrorServices
  private readonly folder: string
  private readonly watched: WatchedFolder
  private readonly crew = new Crew(CONCURRENCY)
  private readonly closing = new AbortController()
  private readonly nodeStops: AbortSignal
  private readonly deadline: Patience = { untilMs: Infinity, signal: this.closing.signal }
  private known: KnownFiles | undefined
  private readonly skipped = new Set<string>()
  /** The paths whose last change could not be stored. */
  private readonly failures = new Map<string, Failure>()

  constructor(options: MirrorServices, folder: string, watched: WatchedFolder, nodeStops: AbortSignal) {
    this.options = options
    this.folder = folder
    this.watched = watched
    this.nodeStops = nodeStops
    // Every file in flight listens to this signal.
    setMaxListeners(0, this.closing.signal)
  }

  async run(): Promise<void> {
    const { dataDirectory, records, secrets, log } = this.options
    const { folder: hostFolder, name, places } = this.watched
    const stored = await this.listStored()
    if (this.nodeStops.aborted) return
    const known = new KnownFiles(knownFilesPath(dataDirectory), stored.map(knownFileOf))
    this.known = known
    this.note('watches', `watches ${hostFolder}`, { folder: hostFolder, name, files: known.files.size })
    const watcher = new FolderWatcher({
      folder: this.folder,
      known: known.files.values(),
      knownPlaces: places,
      ownKey: secrets.ownKey,
      onPlaces: (changed) => savePlaces(dataDirectory, name, changed),
      onChange: (change) => this.begin(change),
      onProblem: (problem) => this.reportProblem(problem),
    })
    const close = (): void => {
      this.closing.abort()
      void watcher.close()
    }
    this.nodeStops.addEventListener('abort', close)
    const reporter = new FolderReporter(records, name, log)
    const tasks = [
      watcher.ended,
      this.summarize(watcher, reporter),
      reporter.follow(() => this.reportOf(watcher), this.closing.signal),
      this.retryFailures(watcher),
      this.keepComparing(watcher),
    ]
    try {
      await Promise.all(tasks)
    } finally {
      this.nodeStops.removeEventListener('abort', close)
      close()
      await Promise.allSettled([...tasks, watcher.close()])
      await this.crew.rest()
    }
  }

  private get isClosing(): boolean {
    return this.closing.signal.aborted
  }

  private async listStored(): Promise<readonly FoundFile[]> {
    const files: FoundFile[] = []
    for await (const file of listFiles(this.options.desk, this.nameOf(''))) files.push(file)
    return files
  }

  /** Tells the operator when the first scan is stored. */
  private async summarize(watcher: FolderWatcher, reporter: FolderReporter): Promise<void> {
    const startedMs = performance.now()
    await watcher.scanned
    await this.crew.rest()
    // The summary below refers the user to the report.
    if (!this.isClosing) await reporter.publish(this.reportOf(watcher))
    const seconds = Math.round((performance.now() - startedMs) / 1_000)
    const known = [...this.known!.files.values()]
    const files = known.length
    const problems = known.filter(({ hasProblem }) => hasProblem).length
    const { size: skipped } = this.skipped
    const summary =
      skipped === 0
        ? `has stored all ${files} files of the folder`
        : `has stored ${files} files and skipped ${skipped} entries`
    if (!this.isClosing) this.note('has stored', summary, { files, seconds, problems, skipped })
  }

  private async retryFailures(watcher: FolderWatcher): Promise<void> {
    for (let waitMs: Millis = RETRY_MS.first; await pause(waitMs, this.closing.signal);) {
      const files = [...this.failures.values()].flatMap((failure) => failure.files)
      for (const file of files) watcher.recheck(file)
      waitMs = files.length === 0 ? RETRY_MS.first : Math.min(2 * waitMs, RETRY_MS.longest)
    }
  }

  /** A write that the node began before it stopped can reach a quorum only later, after the comparison at the start. */
  private async keepComparing(watcher: FolderWatcher): Promise<void> {
    const { signal } = this.closing
    await watcher.scanned
    for (let waitMs: Millis = COMPARE_MS.first; await pause(waitMs, signal);) {
      await keepTrying('Comparing the folder with the cluster', this.options.log, signal, () => this.compare(watcher))
      waitMs = Math.min(2 * waitMs, COMPARE_MS.longest)
    }
  }

  private async compare(watcher: FolderWatcher): Promise<void> {
    const { files } = this.known!
    const before = new Map(files)
    for (const stored of await this.listStored()) {
      const { path, hash, upload } = stored
      const known = files.get(path)
      const isChanging = known !== before.get(path) || this.crew.isBusyWith(path)
      // A file that an administrator has restored stays until the next start.
      if (known?.contentHash === hash || isChanging || isCopyId(upload)) continue
      files.set(path, knownFileOf(stored))
      watcher.recheck(knownFileOf(stored))
    }
  }

  private begin(change: FileChange): Promise<void> {
    const weight = change.kind === 'deleted' ? 0 : Math.min(2 * change.file.sizeBytes, MAX_WEIGHT)
    return this.crew.begin(pathsOf(change), weight, () => this.applyChange(change))
  }

  /** Never rejects. */
  private async applyChange(change: FileChange): Promise<void> {
    const path = change.kind === 'deleted' ? change.path : change.file.path
    const source = change.kind === 'moved' ? change.from : path
    const before = this.known!.files.get(source)
    const earlier = this.failures.get(path)
    if (this.isClosing) return
    try {
      if (change.kind === 'deleted' && change.secret !== undefined) {
        await this.options.secrets.reportStored(this.nameOf(path), change.secret)
      }
      if (change.kind !== 'deleted') await this.store(change.file)
      if (change.kind === 'moved' || change.kind === 'deleted') await this.remove(source)
      for (const changed of pathsOf(change)) this.failures.delete(changed)
    } catch (error) {
      if (this.isClosing) return
      const { code, message } = error as NodeJS.ErrnoException
      const isTooLarge = error instanceof NotStored && error.status === 413
      const problem = { path, message: isTooLarge ? `Skipped: ${message}.` : `Skipped for now: ${message}.` }
      const stored = before ?? blankFile(source)
      const files = [...(source === path ? [stored] : []), ...(change.kind === 'deleted' ? [] : [change.file])]
      this.failures.set(path, { problem, files: isTooLarge ? [] : files })
      // The old name of a moved file must go, whatever happens at the new one meanwhile.
      if (source !== path) this.failures.set(source, { files: [stored] })
      // A file that is gone is no problem. The watcher reports its deletion.
      if (code !== 'ENOENT' && earlier?.problem?.message !== problem.message) this.reportProblem(problem)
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
    this.known!.files.delete(path)
  }

  private nameOf(path: string): FileName {
    return { node: this.watched.name, path }
  }

  private reportProblem({ path, message }: WatchProblem): void {
    if (message.startsWith('Skipped')) this.skipped.add(path)
    const hostPath = hostPathOf(this.watched.folder, path)
    const detail = { path: hostPath, problem: message }
    this.options.log.warn({ note: 'folder/watching', detail }, `${hostPath}: ${message}`)
  }

  private reportOf(watcher: FolderWatcher): FolderReport {
    const failures = [...this.failures.values()].flatMap(({ problem }) => problem ?? [])
    const problems = [...watcher.currentProblems(), ...failures]
    return { url: this.options.url, hostFolder: this.watched.folder, problems }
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

/** A stored file has no stamp, so the watcher reads it again unless the cache supplies one. */
function knownFileOf({ path, type, sizeBytes, modifiedMs, hash, revision, upload }: FoundFile): KnownFile {
  const hasProblem = extractionOf(upload).problem !== undefined
  return { path, type, sizeBytes, modifiedMs, createdMs: 0, contentHash: hash, revision, hasProblem }
}

/** Stands for a file of which nothing is known to be stored. */
function blankFile(path: string): WatchedFile {
  return { path, type: '', sizeBytes: 0, modifiedMs: 0, createdMs: 0, contentHash: '' }
}
