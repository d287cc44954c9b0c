import { componentsOf } from '../transactions/graph/components.ts'
import { GraphBuilder, WW } from '../transactions/graph/graph.ts'
import { INITIAL } from './reads-from.ts'
import type { ReadsFrom, Source } from './reads-from.ts'
import type { Step, Steps } from './steps.ts'

export type Guarantee = 'read your writes' | 'monotonic reads' | 'monotonic writes' | 'writes follow reads'

/** A constraint that one version is no newer than another, with its reason. Versions are identified by their writer. */
export type Relation = { readonly older: Source; readonly newer: Source } &
  /** One process accessed the older version in operation `first`, and the newer one in `second`. */
  (
    | { readonly kind: Guarantee; readonly first: Step; readonly second: Step }
    /** The initial version precedes all others. */
    | { readonly kind: 'initial' }
    /** `newer` was written by an update that read `older`. */
    | { readonly kind: 'update' }
  )

/** An edge. Its `step` is the relation's `first` if it leaves a version, and its `second` if it enters one. */
interface Link {
  readonly to: number
  readonly kind: Relation['kind']
  readonly step: Step | undefined
}

/** A node that stands for all versions that a process has written, or read, so far. */
const SO_FAR = undefined

/**
 * The version order that the session guarantees imply. Relating each of a process's writes to each later read would
 * take quadratic space, so edges pass through a chain of summary nodes. Each write leads to a new summary node, and the
 * latest summary node leads to each version read.
 */
export class VersionGraph {
  private readonly versions: (Source | undefined)[] = []
  private readonly links: Link[][] = []
  private readonly initial: number[]
  private readonly ofStep = new Map<Step, number>()

  constructor({ steps, objects }: Steps, reads: ReadsFrom, guarantees: ReadonlySet<Guarantee>) {
    this.initial = [...objects.keys()].map(() => this.node(INITIAL))
    const certain = new Set(reads.certain)
    const sessions = new Map<string, Session>()
    for (const step of steps) {
      const name = `${step.object} ${step.operation.process}`
      const session = sessions.get(name) ?? new Session(this, guarantees)
      sessions.set(name, session)
      const source = reads.sources[step.number]
      const isWrite = certain.has(step) && reads.views[step.number]!.wrote !== undefined
      if (source !== undefined && step.isCertain) session.read(step, this.versionOf(source, step))
      if (!isWrite) continue
      session.write(step, this.versionOf(step, step))
      if (source !== undefined) this.link(this.versionOf(source, step), this.versionOf(step, step), 'update')
    }
  }

  node(version: Source | typeof SO_FAR): number {
    this.links.push([])
    return this.versions.push(version) - 1
  }

  link(from: number, to: number, kind: Relation['kind'], step?: Step): void {
    if (from !== to) this.links[from]!.push({ to, kind, step })
  }

  private versionOf(source: Source, { object }: Step): number {
    if (source === INITIAL) return this.initial[object]!
    const known = this.ofStep.get(source)
    if (known !== undefined) return known
    const node = this.node(source)
    this.ofStep.set(source, node)
    this.link(this.initial[object]!, node, 'initial')
    return node
  }

  get size(): number {
    return this.links.length
  }

  /** A short cycle through at least two versions, if there is one. */
  circle(): readonly Relation[] | undefined {
    const graph = new GraphBuilder(this.size)
    for (const [from, links] of this.links.entries()) for (const { to } of links) graph.edge(from, to, WW)
    const component = componentsOf(graph.build(), WW).of
    const seen = new Map<number, number>()
    for (const [node, version] of this.versions.entries()) {
      if (version === SO_FAR) continue
      const other = seen.get(component[node]!)
      if (other !== undefined) return this.cycleThrough(other, component)
      seen.set(component[node]!, node)
    }
    return undefined
  }

  private cycleThrough(version: number, component: Int32Array): readonly Relation[] {
    const members = component.map((of) => (of === component[version] ? 1 : 0))
    const there = this.searchFrom(version, members)
    const others = [...there.keys()].filter((node) => node !== version && this.versions[node] !== SO_FAR)
    let shortest: readonly number[] | undefined
    for (const other of others.slice(0, CANDIDATES)) {
      const back = pathTo(version, this.searchFrom(other, members))
      const path = [...pathTo(other, there), ...back.slice(1)]
      if (shortest === undefined || path.length < shortest.length) shortest = path
    }
    return this.relations(shortest!)
  }

  /** A breadth-first search tree from `from`, as a map from each node to its parent. */
  private searchFrom(from: number, members: Int32Array): ReadonlyMap<number, number> {
    const cameFrom = new Map<number, number>([[from, from]])
    for (const node of cameFrom.keys()) {
      for (const { to } of this.links[node]!) if (members[to] === 1 && !cameFrom.has(to)) cameFrom.set(to, node)
    }
    return cameFrom
  }

  private relations(path: readonly number[]): readonly Relation[] {
    const relations: Relation[] = []
    let first: Step | undefined
    let older: Source | undefined
    for (const [place, node] of path.slice(0, -1).entries()) {
      const { to, kind, step } = this.links[node]!.find((link) => link.to === path[place + 1])!
      older = this.versions[node] ?? older
      first = this.versions[node] === SO_FAR ? first : step
      const newer = this.versions[to]
      if (newer === SO_FAR) continue
      if (kind === 'initial' || kind === 'update') relations.push({ kind, older: older!, newer })
      else relations.push({ kind, older: older!, newer, first: first!, second: step! })
    }
    return relations
  }
}

/** The number of nearby versions to try when looking for the shortest cycle. */
const CANDIDATES = 16

function pathTo(to: number, cameFrom: ReadonlyMap<number, number>): readonly number[] {
  const path = [to]
  for (let node = to; cameFrom.get(node) !== node;) {
    node = cameFrom.get(node)!
    path.unshift(node)
  }
  return path
}

/** One process's reads and writes of one object. */
class Session {
  private readonly graph: VersionGraph
  private readonly guarantees: ReadonlySet<Guarantee>
  private readonly soFar = new Map<Guarantee, number>()

  constructor(graph: VersionGraph, guarantees: ReadonlySet<Guarantee>) {
    this.graph = graph
    this.guarantees = guarantees
  }

  read(step: Step, version: number): void {
    this.follow('read your writes', step, version)
    this.follow('monotonic reads', step, version)
    this.collect('monotonic reads', step, version)
    this.collect('writes follow reads', step, version)
  }

  write(step: Step, version: number): void {
    this.follow('monotonic writes', step, version)
    this.follow('writes follow reads', step, version)
    // A write with an unknown outcome may take effect after its process's later operations.
    if (!step.isCertain) return
    this.collect('read your writes', step, version)
    this.collect('monotonic writes', step, version)
  }

  private follow(guarantee: Guarantee, step: Step, version: number): void {
    const node = this.soFar.get(guarantee)
    if (node !== undefined) this.graph.link(node, version, guarantee, step)
  }

  private collect(guarantee: Guarantee, step: Step, version: number): void {
    if (!this.guarantees.has(guarantee)) return
    const before = this.soFar.get(guarantee)
    const node = this.graph.node(SO_FAR)
    if (before !== undefined) this.graph.link(before, node, guarantee)
    this.graph.link(version, node, guarantee, step)
    this.soFar.set(guarantee, node)
  }
}
