import type { Address, Millis, NodeId } from '../../../sim/machine/machine.ts'
import { diskFolderOf } from '../../../runtime/host/data/disk-image.ts'
import { formatAddress } from '../../../runtime/net/addresses/address-text.ts'
import { quoted } from '../../../reports/text/quoted.ts'
import type { Changed, MemberChange, Members, ReplicatedSystem } from '../system.ts'
import type { Shown } from '../../cluster/system/shown.ts'
import { attempt, markAsUnknown, NotDone } from '../../cluster/attempt.ts'
import type { ClientSession } from '../client-session.ts'
import { configuredHere, type ServerFile } from '../../fixed/server-file.ts'
import { dataDirectoryOf, type Layout } from '../../cluster/layout.ts'
import { writeMembers, writeServer } from './member-files.ts'
import { isHere } from '../../cluster/setup/plan-addresses.ts'
import { prepareServer } from './new-server.ts'
import { aborted } from '../../../runner/terminal/interruption.ts'
import { raftMembers } from './requests.ts'
import { pathExists } from '../../../runtime/disk/io-error.ts'

export interface OperatorOptions {
  readonly layout: Layout
  readonly system: ReplicatedSystem
  readonly session: ClientSession
  /** How long to wait for a new server to respond, or for a leader to be elected. */
  readonly patienceMs: Millis
  /** Ends the command. */
  readonly deadline: AbortSignal
  /** Receives instructions for the user while an operation runs. */
  readonly say: (message: string) => void
}

const POLL_INTERVAL_MS: Millis = 250
/** `petrel up` normally starts a new server within this time. After it, the user is told how to start it. */
const STARTS_WITHIN_MS: Millis = 3_000

/**
 * Changes the membership of a running cluster, one server at a time, and updates the local configuration files.
 * Repeating an interrupted command completes it.
 */
export class Operator {
  private readonly options: OperatorOptions
  private readonly deadlinePassed: Promise<unknown>
  /** Set once the current command has done something that may change the membership. */
  private mayHaveChanged = false

  constructor(options: OperatorOptions) {
    this.options = options
    this.deadlinePassed = aborted(options.deadline)
  }

  /** Prepares a server, waits for it to be started and to catch up, and makes it a voting member. */
  add(name: NodeId, address?: Address): Promise<Shown> {
    return this.attemptChange(async () => {
      const { layout, system } = this.options
      const members = await this.fetchMembers()
      if (!members.servers.includes(name)) {
        await this.addMember(await prepareServer(layout, system, members, { name, address }))
      }
      return this.done(`${name} is a member`, name)
    })
  }

  remove(name: NodeId): Promise<Shown> {
    return this.attemptChange(async () => {
      await this.removeMember(name)
      return this.done(`${name} is no longer a member`, name)
    })
  }

  /**
   * An unresponsive server is removed first, so that the quorum does not grow while it is down. A working server stays
   * until its replacement is a member.
   */
  replace(name: NodeId, address?: Address): Promise<Shown> {
    return this.attemptChange(async () => {
      const { layout, system } = this.options
      const members = await this.fetchMembers()
      const begun = this.files.find(({ replaces }) => replaces === name)
      if (!members.servers.includes(name) && begun === undefined) throw this.unknown(name, members)
      const isMember = begun !== undefined && members.servers.includes(begun.node)
      const server = isMember
        ? begun
        : await prepareServer(layout, system, members, { name: begun?.node, address, replaces: name })
      const isLost = !members.answering.includes(name)
      if (isLost && members.servers.includes(name)) await this.removeMember(name)
      if (!isMember) await this.addMember(server)
      if (!isLost) await this.removeMember(name)
      return this.done(`${server.node} has replaced ${name}`, server.node)
    })
  }

  private async attemptChange(change: () => Promise<Shown>): Promise<Shown> {
    this.mayHaveChanged = false
    const shown = await attempt(change)
    return this.mayHaveChanged ? markAsUnknown(shown) : shown
  }

  private get files(): readonly ServerFile[] {
    return configuredHere(this.options.layout, this.options.system)
  }

  /** Updates the configuration files and reports the new membership. */
  private async done(message: string, server: NodeId): Promise<Shown> {
    const { layout, system } = this.options
    const members = await this.fetchMembers()
    writeMembers(layout, system, members)
    const { servers } = members
    return { outcome: 'yes', text: `${message}: ${servers.join(', ')}`, document: { server, servers } }
  }

  /** Fetches the leader's view of the membership, waiting for a leader if necessary. */
  private async fetchMembers(): Promise<Members> {
    const { patienceMs, deadline, session } = this.options
    const untilMs = performance.now() + patienceMs
    for (;;) {
      const members = await session.ask(raftMembers.look)
      if (members.leader !== null) return members
      if (performance.now() > untilMs || deadline.aborted) throw new NotDone(explainNoLeader(members, this.options))
      await pause()
    }
  }

  private async addMember({ node, servers }: ServerFile): Promise<void> {
    const { layout, patienceMs, say } = this.options
    const address = servers[node]!
    if (isHere(address) && !pathExists(diskFolderOf(dataDirectoryOf(layout, node)))) {
      throw new NotDone(`the disk of ${node} is lost: add a server with a different name`)
    }
    const beganMs = performance.now()
    let hasShownHint = false
    const showStartHint = (): void => {
      if (!hasShownHint) say(howToStart(this.options, node, address))
      hasShownHint = true
    }
    if (!isHere(address)) showStartHint()
    for (;;) {
      const changed = await this.change({ action: 'add server', server: node, address })
      if (changed.outcome === 'ok') return
      const tookMs = performance.now() - beganMs
      if (tookMs > STARTS_WITHIN_MS) showStartHint()
      // An unknown outcome means that the server is still catching up. The leader has its own timeout for that.
      if (changed.outcome === 'failed' && tookMs > patienceMs) {
        throw new NotDone(`${changed.reason}, at ${formatAddress(address)}. Once it is running, repeat the command`)
      }
      await this.fetchMembers()
      await pause()
    }
  }

  private async removeMember(name: NodeId): Promise<void> {
    const members = await this.fetchMembers()
    if (!members.servers.includes(name)) {
      const file = this.files.find(({ node }) => node === name)
      if (file === undefined) throw this.unknown(name, members)
      // The server never finished joining, or an earlier attempt already removed it.
      writeServer(this.options.layout, { ...file, state: 'removed' }, file)
      return
    }
    checkQuorumWithout(name, members)
    const changed = await this.change({ action: 'remove server', server: name })
    if (changed.outcome !== 'ok' && (await this.fetchMembers()).servers.includes(name)) {
      throw new NotDone(`${changed.reason}. Repeat the command`, changed.outcome)
    }
    if (!isHere(this.addressOf(name))) {
      this.options.say(`${name} is no longer in the cluster. Stop it on its host; its data can then be deleted.`)
    }
  }

  private addressOf(name: NodeId): Address {
    const file = this.files.find(({ servers }) => Object.hasOwn(servers, name))
    return file?.servers[name] ?? { host: 'localhost', port: 0 }
  }

  private async change(change: MemberChange): Promise<Changed> {
    const { session, deadline } = this.options
    if (deadline.aborted) throw new NotDone('the time ran out. Repeat the command')
    const timedOut = this.deadlinePassed.then((): Changed => ({ outcome: 'unknown', reason: 'no answer in time' }))
    const changed = await Promise.race([session.ask(raftMembers.change(change)), timedOut])
    if (changed.outcome !== 'failed') this.mayHaveChanged = true
    return changed
  }

  private unknown(name: NodeId, { servers }: Members): NotDone {
    return new NotDone(`${name} is not a member of the cluster. Members: ${servers.join(', ')}`)
  }
}

/**
 * Throws unless a majority of the remaining servers responds. Without one, the cluster could neither serve requests nor
 * add a server.
 */
function checkQuorumWithout(name: NodeId, { servers, answering }: Members): void {
  const others = servers.filter((id) => id !== name)
  if (others.length === 0)
    throw new NotDone(`${name} is the last server and cannot be removed. Add another server first`)
  const alive = others.filter((id) => answering.includes(id))
  if (2 * alive.length > others.length) return
  const lost = others.filter((id) => !answering.includes(id))
  throw new NotDone(
    `without ${name} there would be no majority, as ${lost.join(', ')} ${lost.length === 1 ? 'does' : 'do'} not answer. Start or replace ${lost.length === 1 ? 'that one' : 'those'} first`,
  )
}

function explainNoLeader({ servers, answering }: Members, { layout, system }: OperatorOptions): string {
  const isMinority = 2 * answering.length <= servers.length
  const start = `petrel up ${system.name} --directory ${quoted(layout.directory)}`
  return isMinority
    ? `of ${servers.length} servers ${answering.length === 0 ? 'none answers' : `only ${answering.join(', ')} answer`}, which is not a majority. Start the others with ${start}`
    : 'no leader has been elected yet; try again'
}

function howToStart({ layout, system }: OperatorOptions, node: NodeId, address: Address): string {
  const command = `petrel node ${system.name} ${node} --directory`
  if (isHere(address)) {
    return `Waiting for ${node} to start. If petrel up is not running, start it with ${command} ${quoted(layout.directory)}`
  }
  return `Waiting for ${node} to start on ${address.host}: copy ${layout.configuration} there, move ${dataDirectoryOf(layout, node)} there, and start it with ${command} FOLDER`
}

function pause(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS))
}
