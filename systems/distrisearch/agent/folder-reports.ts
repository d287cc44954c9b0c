/** Tells the cluster where each watched folder is, and which of its files the agent could not store. */
import type { Log } from '../../../runtime/log/log.ts'
import { Queue } from '../../cluster/queue.ts'
import type { Records } from '../access/records.ts'
import { NotStored } from '../files/not-stored.ts'
import { pause } from '../files/patience.ts'
import type { WatchProblem } from '../watching/folder-watcher.ts'

/** The folder of system records that has a report for each node with a watched folder. */
const REPORTS = 'watched'
/** Keeps a record small, also when the user may read nothing of a large folder. */
const MAX_PROBLEMS_BYTES = 256 << 10
const PUBLISH_EVERY_MS = 1_000

export interface FolderReport {
  /** The URL of the node that watches the folder. */
  readonly url: string
  /** The folder's path on the host, which differs from its path in a container. */
  readonly hostFolder: string
  readonly problems: readonly WatchProblem[]
}

/** The reports, by the name under which their node stores its files. */
export async function readFolderReports(records: Records): Promise<ReadonlyMap<string, FolderReport>> {
  const reports = new Map<string, FolderReport>()
  for (const node of await records.list(REPORTS)) {
    const record = await records.find<FolderReport>(`${REPORTS}/${node}`)
    if (record !== undefined) reports.set(node, record.value)
  }
  return reports
}

/** Keeps one node's report up to date. */
export class FolderReporter {
  private readonly records: Records
  private readonly path: string
  private readonly log: Log
  /** Publishes one report at a time, so that an older one cannot replace a newer one. */
  private readonly queue = new Queue()
  private published: string | undefined

  constructor(records: Records, node: string, log: Log) {
    this.records = records
    this.path = `${REPORTS}/${node}`
    this.log = log
  }

  /** Stores the report if it has changed. After a failure, the next call tries again. */
  publish(report: FolderReport): Promise<void> {
    return this.queue.run(() => this.store(report))
  }

  private async store(whole: FolderReport): Promise<void> {
    const report = { ...whole, problems: withinLimit(whole.problems) }
    const json = JSON.stringify(report)
    if (json === this.published) return
    // A write that fails may still take effect.
    this.published = undefined
    try {
      await this.records.change(this.path, (stored) => (JSON.stringify(stored) === json ? undefined : report))
      this.published = json
    } catch (error) {
      const lacksQuorum = error instanceof NotStored && error.status >= 503
      if (!lacksQuorum)
        this.log.warn({}, `Could not report the problems of the watched folder: ${(error as Error).message}`)
    }
  }

  /** Publishes the current report at intervals, until the signal aborts. */
  async follow(current: () => FolderReport, signal: AbortSignal): Promise<void> {
    while (await pause(PUBLISH_EVERY_MS, signal)) await this.publish(current())
  }

  /** Removes the problems of a folder that is no longer watched. Its stored files keep their path on the host. */
  async withdraw(): Promise<void> {
    await this.records.change<FolderReport>(this.path, (stored) =>
      stored?.problems.length ? { ...stored, problems: [] } : undefined,
    )
  }
}

function withinLimit(problems: readonly WatchProblem[]): readonly WatchProblem[] {
  let bytes = 0
  const firstOmitted = problems.findIndex(
    (problem) => (bytes += Buffer.byteLength(JSON.stringify(problem))) > MAX_PROBLEMS_BYTES,
  )
  if (firstOmitted === -1) return problems
  const message = `The list is too long. The node's log has the other ${problems.length - firstOmitted} of its entries.`
  return [...problems.slice(0, firstOmitted), { path: '', message }]
}
