import { initialState, isOrdered, NaiveStep, type State, viewOf } from './naive-world.ts'
import type { RandomModel } from './random-model.ts'

export interface NaiveResult {
  /** The greatest depth that was searched completely without a violation, and the counts up to there. */
  readonly depth: number
  readonly states: number
  readonly symmetryClasses: number
  /** Whether one more step leads to a violation. */
  readonly isViolated: boolean
}

/** Searches breadth first, without caches or reductions, until a level ends with at least `minStates` states. */
export function naiveSearch(model: RandomModel, minStates: number): NaiveResult {
  const seen = new Set<string>()
  const classes = new Set<string>()
  const servers = model.system.nodes.filter(({ role }) => role === 'server').map(({ id }) => id)
  let reached = [initialState(model)]
  for (let depth = 0; ; depth++) {
    const level: State[] = []
    for (const state of reached) {
      const key = keyOf(model, state, servers)
      if (seen.has(key)) continue
      seen.add(key)
      classes.add(
        permutations(servers)
          .map((names) => keyOf(model, state, names))
          .sort()[0]!,
      )
      level.push(state)
    }
    const counts = { depth, states: seen.size, symmetryClasses: classes.size }
    if (level.length === 0 || seen.size >= minStates) return { ...counts, isViolated: false }
    reached = level
      .flatMap((state) => successors(model, state))
      .filter((state) => model.bounds.within?.(viewOf(state)) ?? true)
    if (reached.some(({ isViolated }) => isViolated)) return { ...counts, isViolated: true }
  }
}

function successors(model: RandomModel, state: State): State[] {
  const results: State[] = []
  const scripts: number[][] = [[]]
  for (const script of scripts) {
    const next = structuredClone(state)
    let position = 0
    new NaiveStep(model, next, (items) => {
      if (position === script.length) {
        for (let other = 1; other < items.length; other++) scripts.push([...script, other])
        script.push(0)
      }
      return items[script[position++]!]!
    }).take()
    results.push(next)
  }
  return results
}

/** Describes a state in which the servers have the given names. */
function keyOf(
  model: RandomModel,
  { nodes, packets, operations, memories, left }: State,
  names: readonly string[],
): string {
  const needsDisks = model.readsDisks || left.kills + left.powerLosses > 0
  const ordered = packets.filter((packet) => isOrdered(model, packet))
  const facts = [
    ...nodes.map((node) => (needsDisks || !node.up ? node : { ...node, disk: null })),
    ...packets.map((packet) => {
      const link = ordered.filter(({ from, to }) => from === packet.from && to === packet.to)
      return [packet, link.indexOf(packet)]
    }),
    ...memories.flatMap((memory, index) => Object.entries(memory ?? {}).map((entry) => [index, entry])),
    operations,
    left,
  ]
  const rename = (text: string): string => text.replaceAll(/n(\d)/g, (_, number) => names[number - 1]!)
  return facts
    .map((fact) => rename(JSON.stringify(fact)))
    .sort()
    .join()
}

function permutations(names: readonly string[]): string[][] {
  if (names.length === 0) return [[]]
  return names.flatMap((first) => permutations(names.filter((name) => name !== first)).map((rest) => [first, ...rest]))
}
