import type { ShownMember } from '../../nodes/dht/messages/requests.ts'
import type { Address, Millis, NodeId } from '../../sim/machine/machine.ts'
import type { KnownCluster } from '../../runtime/net/known-cluster.ts'
import type { Fetch } from '../../runtime/tls/node-fetch.ts'
import type { OpenSystem } from './system.ts'
import type { Shown } from '../cluster/system/shown.ts'
import { attempt, markAsUnknown, NotDone } from '../cluster/attempt.ts'
import { type NewNode, type OpenNodeFile, nodesHere, removeNode, writeNode } from './node-files.ts'
import { namesHere } from '../cluster/configuration.ts'
import type { Layout } from '../cluster/layout.ts'
import { ask, REQUEST_TIMEOUT_MS } from '../cluster/http-request.ts'
import { membersAt, reasonIn, membersAndLeaversAt, operatorFetch } from './ring-nodes.ts'
import { fetchUntil } from '../cluster/deadline.ts'

export interface RingOperatorOptions {
  readonly layout: Layout
  readonly system: OpenSystem
  /** Nodes of any other cluster are treated as if they were down. */
  readonly cluster?: KnownCluster | undefined
  /** How long a node may take to join, or to hand over its data. */
  readonly patienceMs: Millis
  /** Receives instructions for the user while an operation runs. */
  readonly say: (message: string) => void
  /** Ends the command, including its requests. */
  readonly signal?: AbortSignal
  /** Sends the requests. Default: directly, with the directory's key. */
  readonly fetch?: Fetch
  /** The URL of the node through which to reach the ring, instead of the configured nodes. */
  readonly contact?: string | undefined
  /** False if the ring of `contact` is not that of the directory, whose files then neither describe it nor are changed. */
  readonly isOfDirectory?: boolean
  /** Updates the files after a removal. Default: deletes the node's configuration, if it has one here. */
  readonly forget?: (file: OpenNodeFile | undefined) => void
  /** Removes a dead node although only dead nodes may hold some writes. */
  readonly force?: boolean
  /** The command that starts the nodes. Default: `petrel up`. */
  readonly startCommand?: string
}

type Named = Pick<ShownMember, 'nodeId' | 'name' | 'uri'>

const POLL_INTERVAL_MS: Millis = 250
/** With `petrel up` running, a new node normally joins within this time. */
const STARTS_WITHIN_MS: Millis = 10_000
/** A node refuses to leave while it suspects a member that has just joined. A few rounds of gossip end that. */
const HEARD_WITHIN_MS: Millis = 10_000
/** Until the next round of gossip, a member that has just joined counts as down, and so as a sole holder of writes. */
const COUNTED_WITHIN_MS: Millis = 3_000
/** Two default election timeouts and a broadcast, so that `status` does not fail in the middle of an election. */
const ELECTS_WITHIN_MS: Millis = 10_000
const NO_COORDINATOR =
  'no coordinator: failed nodes are not replaced, and statistics are not updated. Start the silent nodes, or remove those that are lost'

/**
 * Changes the membership of a running ring and updates the local configuration files. Repeating an interrupted command
 * completes it.
 */
export class RingOperator {
  private readonly options: RingOperatorOptions
  private readonly fetch: Fetch
  /** Set once the current command has done something that may change the membership. */
  private mayHaveChanged = false
  /** The members that `contact` has named. */
  private membersOfContact: readonly string[] = []

  constructor(options: RingOperatorOptions) {
    this.options = options
    const { system, layout, cluster } = options
    this.fetch = fetchUntil(options.fetch ?? operatorFetch(system, layout.keyFile, cluster), options.signal)
  }

  /** Shows the ring as seen by the contact, or else by the first configured node that responds. */
  status(): Promise<Shown> {
    return attempt(async () => {
      // Every node is asked, so that one of another cluster is noticed.
      const views = await this.retryWhileSlow(async (timeoutMs) => {
        const all = await Promise.all(this.urls.map((url) => membersAt(this.fetch, url, timeoutMs)))
        return all.some((view) => view !== undefined) ? all : undefined
      })
      const members = views.find((view) => view !== undefined)!
      const responding = this.urls.filter((_, index) => views[index] !== undefined)
      const coordinator = await this.findCoordinator(responding)
      const names = await this.fetchNames(responding)
      const namesOf = ({ uri, name }: ShownMember): readonly string[] => {
        const configured = this.nameOf(uri)
        if (names === undefined) return configured === name ? [name] : [configured ?? '-', name]
        const own = names.get(uri) ?? configured ?? '-'
        return configured === undefined || configured === own ? [own] : [configured, own]
      }
      const lines = members.map((member) => {
        const { nodeId, uri, tokens, isSuspected } = member
        return [...namesOf(member), uri, `${tokens.length} tokens`, isSuspected ? 'silent' : 'up', nodeId].join('  ')
      })
      const silent = members.filter(({ isSuspected }) => isSuspected).length
      if (coordinator !== undefined)
        lines.push(
          coordinator === null
            ? NO_COORDINATOR
            : `coordinator: ${this.nameOf(coordinator) ?? names?.get(coordinator) ?? coordinator}`,
        )
      return {
        outcome: silent === 0 && coordinator !== null ? 'yes' : 'no',
        text: lines.join('\n'),
        document: {
          members: members.map((member) => ({
            node: this.nameOf(member.uri) ?? null,
            ...member,
            name: namesOf(member).at(-1)!,
          })),
          ...(coordinator !== undefined && { coordinator }),
        },
      }
    })
  }

  /** Returns the nodes' own names by URL, or undefined if the system uses their names in the ring. */
  private async fetchNames(urls: readonly string[]): Promise<ReadonlyMap<string, string> | undefined> {
    const { names } = this.options.system
    if (names === undefined) return undefined
    const known = await Promise.all(urls.map((url) => names.knownAt(this.fetch, url)))
    return new Map(known.flatMap((byUrl) => [...byUrl]))
  }

  /** Converts a node's own name to its configured name or its URL. Returns any other name unchanged. */
  private async resolve(name: string): Promise<string> {
    if (this.files.some(({ node }) => node === name)) return name
    const names = (await this.fetchNames(this.urls)) ?? []
    const [url] = [...names].find(([, own]) => own === name) ?? []
    return url === undefined ? name : (this.nameOf(url) ?? url)
  }

  /** Returns the coordinator's URL, null if no node hears one, or undefined if the system has none. */
  private async findCoordinator(urls: readonly string[]): Promise<string | null | undefined> {
    const { coordinatorAt } = this.options.system
    if (coordinatorAt === undefined) return undefined
    const untilMs = performance.now() + Math.min(ELECTS_WITHIN_MS, this.options.patienceMs)
    for (;;) {
      const heard = await Promise.all(urls.map((url) => coordinatorAt(this.fetch, url)))
      const coordinator = heard.find((url) => url !== undefined)
      if (coordinator !== undefined || this.isPast(untilMs)) return coordinator ?? null
      await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS))
    }
  }

  add(name?: NodeId, address?: Address): Promise<Shown> {
    return this.attemptChange(async () => {
      const node = await this.addMember({ name, address })
      return this.done(`${node.node} is a member`, node.node)
    })
  }

  /** A responsive node hands over its data and leaves. An unresponsive one is removed as dead. */
  remove(name: string): Promise<Shown> {
    return this.attemptChange(async () => {
      // The contact may be the node that leaves, so the others have to be known first.
      if (this.options.contact !== undefined) this.membersOfContact = (await this.fetchMembers()).map(({ uri }) => uri)
      await this.removeMember(await this.resolve(name))
      return this.done(`${name} is no longer a member`, name)
    })
  }

  /** Adds the new node before removing the old one, so that the number of replicas never drops. */
  replace(name: string, address?: Address): Promise<Shown> {
    return this.attemptChange(async () => {
      const members = await this.fetchMembers()
      const old = await this.resolve(name)
      const begun = this.files.find(({ replaces }) => replaces === old)
      // A configured node may have been evicted while it was down.
      const isThere = this.files.some(({ node }) => node === old) || members.some((member) => isNamed(member, old))
      if (!isThere && begun === undefined) this.find(old, members)
      const node = await this.addMember({ name: begun?.node, address, replaces: old })
      if (isThere) await this.removeMember(old)
      return this.done(`${node.node} has replaced ${name}`, node.node)
    })
  }

  private async attemptChange(change: () => Promise<Shown>): Promise<Shown> {
    this.mayHaveChanged = false
    const shown = await attempt(change)
    return this.mayHaveChanged ? markAsUnknown(shown) : shown
  }

  private get files(): readonly OpenNodeFile[] {
    const { layout, system, isOfDirectory = true } = this.options
    return isOfDirectory ? nodesHere(layout, system) : []
  }

  /** The nodes to ask about the ring. */
  private get urls(): readonly string[] {
    const { contact } = this.options
    return contact === undefined ? this.files.map(({ url }) => url) : [...new Set([contact, ...this.membersOfContact])]
  }

  private nameOf(uri: string): NodeId | undefined {
    return this.files.find(({ url }) => url === uri)?.node
  }

  private async done(message: string, node: string): Promise<Shown> {
    const servers = (await this.fetchMembers()).map(({ uri }) => this.nameOf(uri) ?? uri)
    return { outcome: 'yes', text: `${message}: ${servers.join(', ')}`, document: { server: node, servers } }
  }

  /** Fetches the membership from the first node that responds, skipping the URL `except`. */
  private fetchMembers(except?: string): Promise<readonly ShownMember[]> {
    return this.askFirst((url, timeoutMs) => membersAt(this.fetch, url, timeoutMs), except)
  }

  private askFirst<Result>(
    question: (url: string, timeoutMs: Millis) => Promise<Result | undefined>,
    except?: string,
  ): Promise<Result> {
    return this.retryWhileSlow(async (timeoutMs) => {
      for (const url of this.urls) {
        const result = url === except ? undefined : await question(url, timeoutMs)
        if (result !== undefined) return result
      }
      return undefined
    })
  }

  /** Gives slow nodes twice as long in each round. Nodes that are down refuse at once, and are not asked again. */
  private async retryWhileSlow<Result>(askNodes: (timeoutMs: Millis) => Promise<Result | undefined>): Promise<Result> {
    const { patienceMs } = this.options
    const untilMs = performance.now() + patienceMs
    for (let timeoutMs = Math.ceil(Math.min(REQUEST_TIMEOUT_MS, patienceMs / 2)); ; timeoutMs *= 2) {
      const beganMs = performance.now()
      const result = await askNodes(timeoutMs)
      if (result !== undefined) return result
      if (this.isPast(untilMs)) throw new NotDone('no node answered in time')
      const wasRefused = performance.now() - beganMs < timeoutMs / 2
      if (wasRefused) return this.noneResponds()
    }
  }

  private isPast(untilMs: Millis): boolean {
    return performance.now() > untilMs || this.options.signal?.aborted === true
  }

  private noneResponds(): never {
    const { layout, system, contact } = this.options
    if (contact !== undefined && this.membersOfContact.length === 0)
      throw new NotDone(`no member of a ring is responding at ${contact}`)
    if (this.options.isOfDirectory === false) throw new NotDone('no other node is responding')
    const { startCommand = `petrel up ${system.name} --directory ${layout.directory}` } = this.options
    throw new NotDone(`no other node is responding. Start them with ${startCommand}`)
  }

  private async addMember(wanted: NewNode): Promise<OpenNodeFile> {
    const { layout, say, system } = this.options
    await this.fetchMembers()
    const node =
      this.files.find((file) => file.node === wanted.name) ?? (await writeNode(layout, system, this.files, wanted))
    // A configured node joins whenever it starts.
    this.mayHaveChanged = true
    const beganMs = performance.now()
    let hasShownHint = false
    await this.until(
      `${node.node} has not joined yet, at ${node.url}. Once it is running, repeat the command`,
      async () => {
        if (!hasShownHint && performance.now() - beganMs > STARTS_WITHIN_MS) {
          say(
            `Waiting for ${node.node} to start. If petrel up is not running, start it with petrel node ${system.name} ${node.node} --directory ${layout.directory}`,
          )
          hasShownHint = true
        }
        return (await this.fetchMembers(node.url)).some(({ uri }) => uri === node.url)
      },
    )
    return node
  }

  private async removeMember(name: string): Promise<void> {
    const { layout, forget } = this.options
    const file = this.files.find(({ node, url }) => node === name || url === name)
    const there = await this.fetchMembersAndLeavers(file?.url)
    const isGone = file !== undefined && there.every(({ uri }) => uri !== file.url)
    const member = isGone ? undefined : this.find(name, there)
    if (member !== undefined) await this.removeFromRing(member)
    // The name may also be the member's id, or its name in the ring.
    const gone = file ?? this.files.find(({ url }) => url === member?.uri)
    if (forget !== undefined) forget(gone)
    else if (gone !== undefined) removeNode(layout, this.files, gone)
  }

  /** Finds a member by its configured name, or by its ring name, URL or id. */
  private find(name: string, members: readonly Named[]): Named {
    this.refuseNameOfOtherRing(name)
    const url = this.files.find(({ node }) => node === name)?.url
    const found = members.find((one) => isNamed(one, url ?? name))
    if (found !== undefined) return found
    const there = members.map(({ uri }) => this.nameOf(uri) ?? uri)
    throw new NotDone(`${name} is not a member of the ring. Members: ${there.join(', ')}`)
  }

  /** Every ring has an `n2`, so a mistaken address would otherwise remove a node of the wrong one. */
  private refuseNameOfOtherRing(name: string): void {
    const { layout, contact, isOfDirectory = true } = this.options
    if (isOfDirectory || !namesHere(layout).servers.includes(name)) return
    throw new NotDone(
      `this directory's ${name} is not a member of the ring at ${contact}. Name a member of that ring by its URL`,
    )
  }

  private async removeFromRing({ uri, nodeId }: Named): Promise<void> {
    const { force = false } = this.options
    let isLeaving = await this.requestLeave(uri)
    const other = (await this.fetchMembers(uri)).find((one) => one.uri !== uri && !one.isSuspected)
    let reason = 'the other nodes have not removed it yet'
    const refusalsCountFromMs = performance.now() + Math.min(COUNTED_WITHIN_MS, this.options.patienceMs / 2)
    await this.until(
      () => `${isLeaving ? 'the node is still handing over its data' : reason}. Repeat the command`,
      async () => {
        // A node that is restarted just after it has left joins again.
        if (isLeaving) await this.requestLeave(uri)
        const isOut = (await this.fetchMembersAndLeavers(uri)).every((one) => one.nodeId !== nodeId)
        // A leaving node exits on its own once all the others know that it has left.
        if (isOut) return !isLeaving || (await ask(this.fetch, uri, '/ring')) === undefined
        if (isLeaving) return false
        // This is rejected until the node is suspected.
        const reply = await ask(this.fetch, other?.uri ?? uri, '/events', { type: 'REMOVE', nodeId, force })
        if (reply?.status === 409 && this.isPast(refusalsCountFromMs))
          throw new NotDone(`${reasonIn(reply)}, with --force`)
        // A node that was only restarting is never suspected.
        if (reply?.status === 400) isLeaving = await this.requestLeave(uri)
        if (reply !== undefined && reply.status !== 200) reason = reasonIn(reply)
        else this.mayHaveChanged = true
        return false
      },
    )
  }

  private fetchMembersAndLeavers(except?: string): Promise<readonly Named[]> {
    return this.askFirst((url, timeoutMs) => membersAndLeaversAt(this.fetch, url, timeoutMs), except)
  }

  /** Asks a node to leave the ring. Returns false if it does not respond. */
  private async requestLeave(uri: string): Promise<boolean> {
    if ((await membersAt(this.fetch, uri)) === undefined) return false
    const untilMs = performance.now() + Math.min(HEARD_WITHIN_MS, this.options.patienceMs / 2)
    let reply = await ask(this.fetch, uri, '/shutdown', 'nothing')
    while (reply?.status === 503 && !this.isPast(untilMs)) {
      await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS))
      reply = await ask(this.fetch, uri, '/shutdown', 'nothing')
    }
    if (reply !== undefined && reply.status !== 200) throw new NotDone(reasonIn(reply))
    this.mayHaveChanged = true
    return reply !== undefined
  }

  private async until(late: string | (() => string), look: () => Promise<boolean>): Promise<void> {
    const untilMs = performance.now() + this.options.patienceMs
    const ignoreDeadline = (error: unknown): false => {
      if (error instanceof NotDone && this.isPast(untilMs)) return false
      throw error
    }
    while (!(await look().catch(ignoreDeadline))) {
      if (this.isPast(untilMs)) throw new NotDone(typeof late === 'string' ? late : late())
      await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS))
    }
  }
}

function isNamed({ uri, name, nodeId }: Named, given: string): boolean {
  return [uri, name, nodeId].includes(given)
}
