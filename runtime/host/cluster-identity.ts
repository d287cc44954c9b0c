import type { NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Log } from '../log/log.ts'
import type { ClusterGate, ClusterLabel } from '../net/cluster-label.ts'
import { drawLabel, labelFileOf, readLabel, writeLabel } from './data/cluster-files.ts'
import { hasDisk } from './data/disk-image.ts'
import { pathExists } from '../disk/io-error.ts'

export interface ClusterOptions {
  /** The file with the expected cluster id. If it is missing, it is written once the members have agreed on an id. */
  readonly idFile?: string | undefined
  /** The current members, given the machine's state. Empty until the node has joined. */
  readonly members: (state: unknown) => readonly NodeId[]
  /** True for a node that holds none of the cluster's data, such as a monitor. */
  readonly isAuxiliary?: boolean
}

interface IdentityHost {
  readonly self: NodeId
  readonly log: Log
  readonly state: () => unknown
  readonly isPeer: (id: NodeId) => boolean
  /** Whether anyone may join the cluster under this name. */
  readonly canJoin: (id: NodeId) => boolean
  readonly onChange: () => void
  readonly onFailure: (error: Error) => void
}

const LOG_EVERY_MS = 30_000
const MAX_REMEMBERED = 1_024

/** The label that a node starts with. Writes nothing, and throws if the data belongs to another cluster. */
export function labelAtStart(dataDirectory: string, { idFile, isAuxiliary = false }: ClusterOptions): ClusterLabel {
  const expected = idFile === undefined ? undefined : readLabel(idFile)
  const label =
    readLabel(labelFileOf(dataDirectory)) ?? drawLabel(hasDisk(dataDirectory) && !isAuxiliary ? 'proposed' : 'new')
  if (expected === undefined) return label
  if (label.status === 'new' || label.id === expected.id) return expected
  // A removed server or a copy from before the upgrade has missed the agreement. Only the operator can tell.
  const adoption =
    label.status === 'proposed' ? ` If it is this cluster's data from before the upgrade, copy ${idFile} into it.` : ''
  throw new UsageError(
    'other-cluster',
    `${dataDirectory} holds data of another cluster (${describe(label)}), but ${idFile} names cluster ${expected.id}. ` +
      `Nothing was changed. Use this data with its own configuration, or move it away and replace the node.${adoption}`,
  )
}

function describe(label: ClusterLabel | undefined): string {
  return label?.status === 'final' ? label.id : 'from a release without cluster ids'
}

/**
 * Keeps clusters apart. A node whose id is `final` exchanges messages only with nodes of that id, and with clients.
 *
 * A cluster without an id agrees on one while it runs. Each node draws an id, which is `proposed` if the node already
 * has data and `new` otherwise, and takes the lowest that a peer announces. An id becomes final once every member has
 * announced it, so it is the lowest of all and no member can end up with another. A member that still runs an earlier
 * release announces nothing, and thus keeps the cluster open during a rolling upgrade. Only a `new` node takes a final
 * id that it has not announced itself, and a ring's node stops being `new` when it joins.
 */
export class ClusterIdentity implements ClusterGate {
  label: ClusterLabel
  private readonly file: string
  private readonly options: ClusterOptions
  private readonly host: IdentityHost
  private readonly announced = new Map<NodeId, string>()
  private loggedAtMs = -Infinity

  constructor(dataDirectory: string, label: ClusterLabel, options: ClusterOptions, host: IdentityHost) {
    this.file = labelFileOf(dataDirectory)
    this.label = label
    this.options = options
    this.host = host
  }

  admits(from: NodeId, theirs: ClusterLabel | undefined): boolean {
    const { id, status } = this.label
    // A stranger may be looking for the previous owner of this address. It may also be a member that is not a seed.
    if (status === 'new' && theirs?.status !== 'new' && this.host.canJoin(from) && !this.host.isPeer(from)) return false
    if (theirs === undefined) {
      const isAdmitted = status !== 'final' || !(this.host.canJoin(from) || this.members().includes(from))
      return isAdmitted || this.refuse(from, theirs)
    }
    if (status === 'final') return theirs.id === id || theirs.status === 'new' || this.refuse(from, theirs)
    if (theirs.status === 'final') {
      const isOurs = theirs.id === id || (status === 'new' && this.host.isPeer(from))
      return isOurs ? this.change(theirs) : this.refuse(from, theirs)
    }
    if (this.announced.size < MAX_REMEMBERED || this.host.isPeer(from)) this.announced.set(from, theirs.id)
    return true
  }

  /** Takes the next step towards a final id. Called periodically, because the members change. */
  agree(): void {
    const { id, status } = this.label
    if (status === 'final') return
    const ids = [...this.announced].flatMap(([node, theirs]) => (this.host.isPeer(node) ? [theirs] : []))
    const [lowest = id] = ids.sort()
    const members = this.members()
    if (lowest < id) this.change({ id: lowest, status })
    else if (members.length > 0 && members.every((node) => node === this.host.self || this.announced.get(node) === id))
      this.change({ id, status: 'final' })
    else if (status === 'new' && this.host.canJoin(this.host.self) && members.includes(this.host.self))
      this.change({ id, status: 'proposed' })
  }

  private members(): readonly NodeId[] {
    const state = this.host.state()
    return state === undefined ? [] : this.options.members(state)
  }

  /** A label is durable before it is announced. Returns false if the disk fails, which stops the node. */
  private change(label: ClusterLabel): boolean {
    try {
      writeLabel(this.file, label)
    } catch (error) {
      this.host.onFailure(error as Error)
      return false
    }
    this.label = label
    if (label.status === 'final') this.publish()
    this.host.onChange()
    return true
  }

  private publish(): void {
    const { idFile } = this.options
    try {
      if (idFile !== undefined && !pathExists(idFile)) writeLabel(idFile, this.label)
    } catch (error) {
      this.host.log.warn(
        { warning: 'cluster-id' },
        `could not write ${idFile} (${(error as Error).message}). Copy ${this.file} there`,
      )
    }
    this.host.log.info({ cluster: this.label.id }, 'adopted a cluster id')
  }

  private refuse(from: NodeId, theirs: ClusterLabel | undefined): false {
    if (performance.now() - this.loggedAtMs < LOG_EVERY_MS) return false
    this.loggedAtMs = performance.now()
    this.host.log.error(
      { warning: 'other-cluster', peer: from, cluster: this.label.id },
      `refused ${from}, which belongs to another cluster (${describe(theirs)}). Check the addresses and data directories of both nodes`,
    )
    return false
  }
}
