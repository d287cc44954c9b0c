import type { Tagged } from '../../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../../sim/node/node.ts'
import { Part, SAMPLES } from './part.ts'
import { measureDisk, measureMessage, measureState } from './sizes.ts'
import { type Quarters, quartersOf, type Tolerance } from './trend.ts'

/** Messages are summed up over this many periods of a run. */
export const PERIODS = 32

const BYTES: Tolerance = { amount: 64, share: 0 }
const ENTRIES: Tolerance = { amount: 4, share: 0 }
/** Traffic creeps up as the numbers in its texts get more digits. */
const TRAFFIC: Tolerance = { amount: 64, share: 0.1 }

/** Something that has grown in one node. */
export interface Growth {
  readonly node: SimulatedNode
  /** As in the option `ignore`. */
  readonly part: string
  readonly unit: 'entries' | 'files' | 'timers' | 'bytes' | 'bytes in the largest one' | 'bytes in a period'
  readonly quarters: Quarters
}

/** Says whether measurements count as growth. */
export type Rule = (quarters: Quarters, tolerance: Tolerance) => boolean

interface Traffic {
  readonly totalBytes: Float64Array
  readonly largestBytes: Float64Array
}

/** The measurements of one node in a long run. */
export class NodeGauge {
  private readonly node: SimulatedNode
  private readonly ignored: readonly string[]
  private readonly state: Part
  private readonly disk: Part
  private readonly timers = new Float64Array(SAMPLES)
  private readonly traffic = new Map<string, Traffic>()

  constructor(node: SimulatedNode, ignored: readonly string[]) {
    this.node = node
    this.ignored = ignored
    this.state = new Part('state', ignored)
    this.disk = new Part('disk', ignored)
  }

  measure(sample: number): void {
    const { state, disk, timers } = this.node
    measureState(state, this.state, sample)
    measureDisk(disk, this.disk, sample)
    this.timers[sample] = timers.size
    if (sample < SAMPLES - 1) return
    this.state.addInnerBytes()
    this.disk.addInnerBytes()
  }

  sent(message: Tagged, period: number): void {
    const { totalBytes, largestBytes } = this.traffic.getOrInsertComputed(message.type, newTraffic)
    const bytes = measureMessage(message)
    totalBytes[period]! += bytes
    largestBytes[period] = Math.max(largestBytes[period]!, bytes)
  }

  /** Call after the last sample. The state comes first, since files and messages mostly grow with it. */
  listGrowth(rule: Rule): readonly Growth[] {
    return [
      ...this.findInside(this.state, 'entries', rule),
      ...this.find('timers', 'timers', this.timers, ENTRIES, rule),
      ...(this.disk.isIgnored ? [] : this.findInside(this.disk, 'files', rule)),
      ...this.traffic.entries().flatMap(([type, traffic]) => this.findInTraffic(`messages ${type}`, traffic, rule)),
    ]
  }

  /** The most telling parts: a collection that gains entries, or else the innermost part that gains bytes. */
  private findInside(part: Part, unit: Growth['unit'], rule: Rule): readonly Growth[] {
    const gainsEntries = this.find(part.name, unit, part.entries, ENTRIES, rule)
    if (gainsEntries.length > 0) return gainsEntries
    const inner = [...part.inner.values()].flatMap((one) => this.findInside(one, unit, rule))
    return inner.length > 0 ? inner : this.find(part.name, 'bytes', part.bytes, BYTES, rule)
  }

  private findInTraffic(name: string, { totalBytes, largestBytes }: Traffic, rule: Rule): readonly Growth[] {
    const getsLarger = this.find(name, 'bytes in the largest one', largestBytes, TRAFFIC, rule)
    return getsLarger.length > 0 ? getsLarger : this.find(name, 'bytes in a period', totalBytes, TRAFFIC, rule)
  }

  private find(
    part: string,
    unit: Growth['unit'],
    series: Float64Array,
    tolerance: Tolerance,
    rule: Rule,
  ): readonly Growth[] {
    const quarters = quartersOf(series)
    return rule(quarters, tolerance) && !this.ignored.includes(part) ? [{ node: this.node, part, unit, quarters }] : []
  }
}

function newTraffic(): Traffic {
  return { totalBytes: new Float64Array(PERIODS), largestBytes: new Float64Array(PERIODS) }
}
