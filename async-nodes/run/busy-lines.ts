import { counted } from '../../checks/plain.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { CallSite } from '../../sim/process/call-site.ts'

const SHOWN_LINES = 4
/** A line with less than this share of the busiest one's count is ordinary work beside the livelock. */
const MIN_SHARE = 0.1

interface BusyLine {
  /** The first node of its role to run it, and what it did then. */
  readonly node: SimulatedNode
  readonly what: string
  readonly site: CallSite
  count: number
}

/** Counts how often each line of the nodes' code takes a step or sets a timer. */
export class BusyLines {
  private readonly lines: BusyLine[] = []

  get busiest(): BusyLine | undefined {
    return this.list()[0]
  }

  add(node: SimulatedNode, what: string, site: CallSite | undefined): void {
    if (site === undefined) return
    const line = this.lines.find((one) => one.node.role === node.role && one.site.label === site.label)
    if (line === undefined) this.lines.push({ node, what, site, count: 1 })
    else line.count++
  }

  listRoles(): readonly string[] {
    return [...new Set(this.list().map(({ node }) => node.role))].sort()
  }

  /** What the busiest lines do, which tells two livelocks of one role apart. */
  listSteps(): readonly string[] {
    return [...new Set(this.list().map(({ what }) => what))].sort()
  }

  describe(): readonly string[] {
    return this.list().map(
      ({ node, what, site, count }) =>
        `In the last events, ${counted(count, 'time')}: ${what}, by ${node.role} at ${site.label}.`,
    )
  }

  private list(): readonly BusyLine[] {
    const sorted = [...this.lines].sort((a, b) => b.count - a.count)
    return sorted.filter(({ count }) => count >= MIN_SHARE * sorted[0]!.count).slice(0, SHOWN_LINES)
  }
}
