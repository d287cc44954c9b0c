import type { ClusterView } from '../../checks/property.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'

/** Whether messages pass in both directions. A real cluster is inspected only after its links have healed. */
export function areConnected({ truth }: Pick<ClusterView, 'truth'>, one: NodeId, other: NodeId): boolean {
  return truth === undefined || (truth.isLinkOpen(one, other) && truth.isLinkOpen(other, one))
}

/** The mistakes that one observer is making, each with the time when it began. */
export type Mistakes = Map<string, Millis>

export function forgetEndedMistakes(known: Mistakes, current: readonly string[]): void {
  for (const mistake of known.keys()) if (!current.includes(mistake)) known.delete(mistake)
}

/**
 * Replaces `known` with the `current` mistakes and returns one that has lasted too long. Message loss makes every failure
 * detector wrong now and then, so only a lasting mistake is a bug.
 */
export function lastingMistake(
  known: Mistakes,
  current: readonly string[],
  nowMs: Millis,
  maxMs: Millis,
): string | undefined {
  forgetEndedMistakes(known, current)
  for (const mistake of current) if (!known.has(mistake)) known.set(mistake, nowMs)
  return current.find((mistake) => nowMs - known.get(mistake)! > maxMs)
}

/** Whether the simulator has left no lasting damage: every server is up and reachable, and none lost synced data. */
export function isFullyHealed(view: Pick<ClusterView, 'nodes' | 'truth'>): boolean {
  const servers = view.nodes.filter(({ role }) => role === 'server')
  return (
    view.truth !== undefined &&
    servers.every(
      ({ id, up, diskHarmed }) =>
        up && diskHarmed !== true && view.nodes.every((other) => other.id === id || areConnected(view, id, other.id)),
    )
  )
}
