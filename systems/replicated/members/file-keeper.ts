import type { ReplicatedSystem } from '../system.ts'
import { ClientSession } from '../client-session.ts'
import { configuredHere, type ServerFile } from '../../fixed/server-file.ts'
import type { Layout } from '../../cluster/layout.ts'
import { knownAddresses, writeMembers } from './member-files.ts'
import { raftMembers } from './requests.ts'
import { isSameSet } from '../../fixed/founders.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'

/** Notes that may indicate a membership change. */
const MEMBERSHIP_NOTES: ReadonlySet<string> = new Set([
  'became leader',
  'configuration committed',
  'snapshot installed',
])
const TIMEOUT_MS = 2_000

/** Keeps this host's configuration files in sync with the cluster's membership, which can be changed from any host. */
export class FileKeeper {
  private readonly layout: Layout
  private readonly system: ReplicatedSystem
  private readonly onProblem: (message: string) => void
  private configured: readonly NodeId[]
  private isDue = false
  private isClosed = false
  private work: Promise<void> | undefined

  constructor(layout: Layout, system: ReplicatedSystem, onProblem: (message: string) => void) {
    this.layout = layout
    this.system = system
    this.onProblem = onProblem
    this.configured = this.readMembers()
  }

  /** @param members the members according to the server that has written the note, if it runs in this process */
  noted(event: string, members?: readonly NodeId[]): void {
    if (!MEMBERSHIP_NOTES.has(event) || this.isClosed) return
    // Asking the cluster would stall a new leader for about 50 ms.
    if (event === 'became leader' && members !== undefined && isSameSet(members, this.configured)) return
    this.isDue = true
    this.work ??= this.syncWhileDue().finally(() => {
      this.work = undefined
    })
  }

  async close(): Promise<void> {
    this.isClosed = true
    await this.work
  }

  /** The members on which this host's files agree. Empty if they do not. */
  private readMembers(): readonly NodeId[] {
    try {
      const files = configuredHere(this.layout, this.system).filter(({ state }) => state !== 'removed')
      const members = Object.keys(files[0]?.servers ?? {})
      const agrees = ({ state, servers }: ServerFile): boolean =>
        state === undefined && isSameSet(Object.keys(servers), members)
      return files.every(agrees) ? members : []
    } catch {
      // The attempt to update the files reports the problem.
      return []
    }
  }

  private async syncWhileDue(): Promise<void> {
    while (this.isDue && !this.isClosed) {
      this.isDue = false
      try {
        await this.syncFiles()
      } catch (error) {
        this.onProblem(
          `The configuration in ${this.layout.configuration} may be out of date: ${(error as Error).message}`,
        )
      }
      this.configured = this.readMembers()
    }
  }

  private async syncFiles(): Promise<void> {
    const { layout, system } = this
    const servers = knownAddresses(layout, system)
    const session = await ClientSession.open({ layout, system, client: 'files', servers, timeoutMs: TIMEOUT_MS })
    try {
      const before = JSON.stringify(configuredHere(layout, system))
      const members = await session.ask(raftMembers.look)
      // Another process may have written a membership that is newer than this answer.
      this.isDue ||= before !== JSON.stringify(configuredHere(layout, system))
      // Without a leader there is no reliable answer. The next note triggers another attempt.
      if (members.leader !== null && !this.isClosed && !this.isDue) writeMembers(layout, system, members)
    } finally {
      await session.close()
    }
  }
}
