import type { Output } from '../../host/incarnation/input-tap.ts'
import { Digests } from '../segments/digest.ts'
import type { RecordedOutcome, RecordedStep } from '../segments/layout.ts'

/** Thrown when a replayed handler differs from the recording. The message describes both behaviours. */
export class Divergence extends Error {
  override readonly name = 'Divergence'
}

/** An output whose content differs from the recording. */
export interface OtherContent {
  readonly output: Output
  /** The digest of the recorded output. */
  readonly digest: number
}

type Answered = Extract<RecordedStep, { readonly answer: number }>

/** Compares a replayed handler with its recorded steps. */
export class Script {
  /** The first difference; a machine that catches errors cannot hide it. */
  divergence: Divergence | undefined
  /** Set if the first difference is in the content of an output. */
  otherContent: OtherContent | undefined
  private readonly steps: readonly RecordedStep[]
  private readonly digests = new Digests()
  private place = 0

  constructor({ steps }: RecordedOutcome) {
    this.steps = steps
  }

  said(output: Output): Extract<RecordedStep, { readonly kind: 'said' }> {
    const step = this.steps[this.place++]
    if (step?.kind !== 'said' || step.what !== output.kind)
      throw this.differ(`${wordsOf(output)}; the recording has ${recorded(step)}`)
    if (step.digest === this.digests.of(output)) return step
    if (this.divergence === undefined) this.otherContent = { output, digest: step.digest }
    throw this.differ(`${wordsOf(output)}; the recording has different content`)
  }

  failure(): { readonly code: string; readonly path: string } | undefined {
    const step = this.steps[this.place]
    if (step?.kind !== 'failed') return undefined
    this.place++
    return step
  }

  found(kind: 'read' | 'listed', digest: number, what: string): void {
    const step = this.steps[this.place++]
    if (step?.kind !== kind) throw this.differ(`it asks for ${what}; the recording has ${recorded(step)}`)
    if (step.digest !== digest) throw this.differ(`${what} returned different data than the node had written`)
  }

  answer(question: Answered['kind']): number {
    const step = this.steps[this.place++]
    if (step?.kind !== question) throw this.differ(`it asks for the ${question}; the recording has ${recorded(step)}`)
    return step.answer
  }

  /** Checks that no recorded steps remain after the handler has ended. */
  finish(): void {
    const step = this.steps[this.place]
    if (step !== undefined && this.divergence === undefined)
      this.differ(`it returns; the recording has ${recorded(step)}`)
  }

  differ(clause: string): Divergence {
    this.divergence ??= new Divergence(clause)
    return this.divergence
  }
}

/** Describes an output. */
export function wordsOf(output: Output): string {
  switch (output.kind) {
    case 'send':
      return `it sends ${output.message.type} to ${output.to}`
    case 'timer':
      return `it arms the timer ${nameOf(output.timer)} for ${output.delayMs} ms`
    case 'cancel':
      return `it cancels the timer ${nameOf(output.timer)}`
    case 'note':
      return `it notes "${output.event}"`
    case 'introduce':
      return `it introduces ${output.peer}`
    case 'exit':
      return `it exits: ${output.reason}`
    case 'write':
      return `it writes ${output.bytes.length} bytes to ${output.path}`
    case 'truncate':
      return `it truncates ${output.path} to ${output.length} bytes`
    case 'rename':
      return `it renames ${output.path} to ${output.to}`
    case 'remove':
      return `it removes ${output.path}`
    case 'sync':
      return 'it syncs its disk'
    case 'history':
      return `it records "${output.step}" for operation ${output.operation}`
  }
}

function nameOf(timer: Extract<Output, { readonly kind: 'timer' }>['timer']): string {
  return typeof timer === 'string' ? timer : timer.type
}

function recorded(step: RecordedStep | undefined): string {
  if (step === undefined) return 'the end of the handler'
  switch (step.kind) {
    case 'said':
      return `"${step.what}"`
    case 'failed':
      return `${step.code} of ${step.path}`
    case 'read':
      return 'a read'
    case 'listed':
      return 'a list of files'
    default:
      return `a query for the ${step.kind}`
  }
}
