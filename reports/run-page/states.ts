import type { Segment } from '../../explore/playback/segment.ts'
import type { ReplicaValue, Trace } from '../../sim/events/trace.ts'
import type { NodeId, PlainData } from '../../sim/machine/machine.ts'
import { isRecord } from '../../sim/machine/records.ts'
import type { Redactor } from '../activity/readable.ts'
import { Numbering } from '../timeline/data.ts'
import { type Digest, Digester } from './digest.ts'
import { cutText, type ShownValue, stateWords } from './state-words.ts'
import type { Texts } from './texts.ts'

/** A row for each change of a field, node by node. */
export interface StateColumns {
  readonly stateNode: number[]
  readonly stateEvent: number[]
  /** Indexes into the texts. The value is −1 if the field was removed. */
  readonly stateField: number[]
  readonly stateValue: number[]
  /** Equal exactly for equal whole values, which their texts cannot tell. 0 for a value that its text identifies. */
  readonly stateIdentity: number[]
  /** 1 if the text is only a part of the value. */
  readonly stateIsCut: number[]
}

const MAX_STATE_CHANGES = 2_000_000

/** Collects the states of a run's nodes. */
export class States {
  readonly columns: StateColumns = {
    stateNode: [],
    stateEvent: [],
    stateField: [],
    stateValue: [],
    stateIdentity: [],
    stateIsCut: [],
  }
  /** The scenario role of each node. It is empty for a node whose state is not known. */
  readonly parts: readonly string[]
  isWhole = true
  private readonly texts: Texts
  private readonly redact: Redactor
  private readonly digester = new Digester()
  private readonly identities = new Numbering()

  constructor(trace: Trace, segment: Segment | undefined, nodes: readonly NodeId[], texts: Texts, redact: Redactor) {
    this.texts = texts
    this.redact = redact
    this.parts = nodes.map((node, number) => {
      const values = trace.asyncNodes?.values.filter((value) => value.node === node) ?? []
      if (values.length > 0) return this.addValues(number, values)
      return segment === undefined ? '' : this.addStates(number, node, segment, trace.events.length)
    })
  }

  /** An async node's state is what its `read` returns. */
  private addValues(node: number, values: readonly ReplicaValue[]): string {
    for (const { event, text } of values) this.add(node, event, 'read', cutText(text), this.identityOf(text))
    return 'replica'
  }

  private addStates(number: number, node: NodeId, segment: Segment, lastEvent: number): string {
    const digests = new Map<string, Digest>()
    let role = ''
    let knownUntil = segment.to
    for (const event of segment.changesOf(node)) {
      if (this.columns.stateNode.length > MAX_STATE_CHANGES) {
        this.isWhole = false
        knownUntil = event - 1
        break
      }
      const frame = segment.nodeAt(node, event)
      if (frame === undefined) continue
      role = frame.role
      this.addChanges(number, event, frame.up ? fieldsOf(frame.state) : {}, digests)
    }
    // The last captured values must not stand for those of later events.
    if (knownUntil < lastEvent) this.addChanges(number, knownUntil + 1, {}, digests)
    return role
  }

  /** Values are compared before they are masked, because a mask may hide a difference. */
  private addChanges(node: number, event: number, fields: Fields, digests: Map<string, Digest>): void {
    for (const [field, value] of Object.entries(fields)) {
      const previous = digests.get(field)
      const digest = this.digester.of(value, previous)
      digests.set(field, digest)
      if (digest.a === previous?.a && digest.b === previous.b) continue
      const [masked] = Object.values(this.redact({ [field]: value }))
      const isIdentifiedByText = typeof value !== 'string' && (typeof value !== 'object' || value === null)
      const identity = isIdentifiedByText ? 0 : this.identityOf(`${digest.a} ${digest.b}`)
      this.add(node, event, field, stateWords(masked, digest.itemCount), identity)
    }
    for (const field of digests.keys()) {
      if (Object.hasOwn(fields, field)) continue
      digests.delete(field)
      this.add(node, event, field, undefined, 0)
    }
  }

  private identityOf(whole: string): number {
    return 1 + this.identities.of(whole)
  }

  private add(node: number, event: number, field: string, value: ShownValue | undefined, identity: number): void {
    const { columns, texts } = this
    columns.stateNode.push(node)
    columns.stateEvent.push(event)
    columns.stateField.push(texts.of(this.redact(field)))
    columns.stateValue.push(value === undefined ? -1 : texts.of(value.text))
    columns.stateIdentity.push(identity)
    columns.stateIsCut.push(value?.isCut === true ? 1 : 0)
  }
}

type Fields = { readonly [field: string]: PlainData }

function fieldsOf(state: PlainData): Fields {
  return isRecord(state) ? (state as Fields) : { state }
}
