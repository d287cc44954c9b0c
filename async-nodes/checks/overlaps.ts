import type { Violation } from '../../checks/verdict.ts'
import { seconds } from '../../explore/run/recovery.ts'
import { describeAction } from '../run/actions.ts'
import type { RunState } from '../run/process.ts'

/** Names the latest overlap of two actions before a violation, preferably on one of its nodes. */
export function describeOverlap({ actions }: RunState, { atMs, nodes = [] }: Violation): readonly string[] {
  const overlapping = [...actions.values()].filter(({ overlap, startMs }) => overlap !== undefined && startMs <= atMs)
  const onItsNodes = overlapping.filter(({ node }) => nodes.includes(node))
  const later = onItsNodes.at(-1) ?? overlapping.at(-1)
  if (later === undefined) return []
  const { earlier, timeoutMs } = later.overlap!
  return [
    `Two actions overlapped on ${later.node}: ${describeAction(later)} began at ${seconds(later.startMs)}, because ` +
      `${describeAction(earlier)} had taken over ${timeoutMs} ms (timeoutMs). Raise that if they must not overlap.`,
  ]
}
