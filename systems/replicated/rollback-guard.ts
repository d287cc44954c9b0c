import { readFileSync } from 'node:fs'
import { rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { lastIndex } from '../../nodes/raft/state/log.ts'
import type { RaftState } from '../../nodes/raft/state/state.ts'
import type { PeerService, ServiceHost } from '../../runtime/host/services.ts'
import type { NodeId, Tagged } from '../../sim/machine/machine.ts'
import { protocol, type Protocol } from '../../sim/machine/protocol.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

const SHARE_EVERY_MS = 1_000
/** How long to wait for other servers' marks (see `RollbackGuard`). */
const AWAIT_MARKS_MS = 1_000
/** Messages withheld until the disk has been checked for a rollback, since they would refill the log or use a vote. */
const HELD_BACK: ReadonlySet<string> = new Set(['AppendEntries', 'InstallSnapshot', 'RequestVote', 'RequestVoteReply'])

const marksSchema = z.array(z.tuple([z.string().max(64), z.int().nonnegative()])).max(1_024)
const messageSchema = z.strictObject({ type: z.literal('Marks'), marks: marksSchema, wantsReply: z.boolean() })
type Marks = z.infer<typeof messageSchema>

function marksFileOf(dataDirectory: string): string {
  return join(dataDirectory, 'acknowledged.json')
}

/** For each server, the highest committed index that it is known to have acknowledged. */
export function readMarks(dataDirectory: string): Map<NodeId, number> {
  const file = marksFileOf(dataDirectory)
  if (!pathExists(file)) return new Map()
  const text = readFileSync(file, 'utf8')
  try {
    return new Map(marksSchema.parse(JSON.parse(text)))
  } catch {
    throw new UsageError('bad-data', `${file} is damaged. Copy it from another server of the cluster, or delete it.`)
  }
}

/**
 * Stops a server whose disk went back in time, since it may also have forgotten votes. A log never loses a committed
 * entry, so a server's mark is a lower bound on its log however late the mark arrives. The leader raises the marks, and
 * all servers store and exchange them so that they outlive leader changes and restarts.
 */
export class RollbackGuard implements PeerService {
  readonly protocol: Protocol = protocol<Marks>({ Marks: { transport: 'stream', schema: messageSchema } })
  private readonly system: string
  private readonly self: NodeId
  private readonly file: string
  private readonly marks: Map<NodeId, number>
  private readonly heardFrom = new Set<NodeId>()
  private readonly firstContactMs = new Map<NodeId, number>()
  private host!: ServiceHost
  private timer: NodeJS.Timeout | undefined
  private isUnsaved = false
  private saving = Promise.resolve()

  constructor(system: string, self: NodeId, dataDirectory: string) {
    this.system = system
    this.self = self
    this.file = marksFileOf(dataDirectory)
    this.marks = readMarks(dataDirectory)
  }

  get knownCommit(): number {
    return Math.max(0, ...this.marks.values())
  }

  attach(host: ServiceHost): void {
    this.host = host
  }

  async start(): Promise<void> {
    this.timer = setTimeout(() => this.share(), 0)
  }

  receive(): void {}

  async stop(): Promise<void> {
    clearTimeout(this.timer)
    this.raiseAsLeader()
    await this.save()
  }

  intercept(from: NodeId, message: Tagged): boolean {
    if (message.type === 'Marks') {
      const { marks, wantsReply } = message as Marks
      this.heardFrom.add(from)
      for (const [server, index] of marks) this.raise(server, index)
      if (wantsReply) this.sendMarks(from)
    }
    if (this.state === undefined) return HELD_BACK.has(message.type)
    this.checkLog(this.state)
    if (this.heardFrom.has(from) || !HELD_BACK.has(message.type)) return false
    const sinceMs = this.firstContactMs.get(from) ?? performance.now()
    this.firstContactMs.set(from, sinceMs)
    if (performance.now() - sinceMs > AWAIT_MARKS_MS) return false
    this.sendMarks(from)
    return true
  }

  private get state(): RaftState | undefined {
    return this.host.state() as RaftState | undefined
  }

  private share(): void {
    this.timer = setTimeout(() => this.share(), SHARE_EVERY_MS)
    const { state } = this
    if (state === undefined) return
    this.raiseAsLeader()
    const { servers } = state.configuration
    // The members would refuse a server that is still joining. It exchanges marks with the leader that calls it.
    if (servers.includes(this.self)) for (const server of servers) if (server !== this.self) this.sendMarks(server)
    void this.save()
    this.checkLog(state)
  }

  private sendMarks(to: NodeId): void {
    this.raiseAsLeader()
    const message: Marks = { type: 'Marks', marks: [...this.marks], wantsReply: !this.heardFrom.has(to) }
    this.host.send(to, message)
  }

  private raiseAsLeader(): void {
    const { leadership, commitIndex = 0 } = this.state ?? {}
    if (!leadership) return
    this.raise(this.self, Math.min(leadership.durableIndex, commitIndex))
    for (const { id, matchIndex } of leadership.followers) this.raise(id, Math.min(matchIndex, commitIndex))
  }

  private raise(server: NodeId, index: number): void {
    if (index <= (this.marks.get(server) ?? 0)) return
    this.marks.set(server, index)
    this.isUnsaved = true
  }

  private checkLog({ log, journal }: RaftState): void {
    const mark = this.marks.get(this.self) ?? 0
    // A server that could not open its journal is already exiting, with a more precise reason.
    if (lastIndex(log) >= mark || journal.path === '') return
    this.host.exit(
      `its disk went back in time: it had acknowledged entry ${mark}, but its log ends at entry ${lastIndex(log)}. ` +
        `Replace it with petrel client ${this.system} replace ${this.self}`,
    )
  }

  private save(): Promise<void> {
    this.saving = this.saving
      .then(() => this.write())
      .catch(() => {
        // Older marks are still true, and the journal reports a failing disk.
        this.isUnsaved = true
      })
    return this.saving
  }

  private async write(): Promise<void> {
    if (!this.isUnsaved) return
    this.isUnsaved = false
    await writeFile(`${this.file}.new`, JSON.stringify([...this.marks]), { flush: true })
    await rename(`${this.file}.new`, this.file)
  }
}
