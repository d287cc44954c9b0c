import type { Flow } from '../delivery/connection.ts'
import type { Fault } from '../faults/faults.ts'
import type { LaterStep } from '../faults/step-aims.ts'
import type { Step } from './step.ts'

interface HeldRequest {
  readonly step: Step
  readonly until: LaterStep
}

export interface Release {
  readonly held: Flow
  /** The flow that carries the later step, if the held request has to wait for that step's arrival. */
  readonly behind: Flow | undefined
}

/** The requests that a delay holds until a later step of their sender. */
export class HeldRequests {
  private held: readonly HeldRequest[] = []

  /** Call when a fault has begun at its step. */
  hold(fault: Fault, step: Step): void {
    if (fault.kind === 'delay' && fault.until !== undefined && step.type === 'request')
      this.held = [...this.held, { step, until: fault.until }]
  }

  /** The requests that this step releases. */
  reached(step: Step): readonly Release[] {
    if (this.held.length === 0) return []
    const due = this.held.filter((request) => isGivenUp(request) && isAwaited(request, step))
    this.held = this.held.filter((request) => !due.includes(request))
    return due.map((request) => ({
      held: request.step.conversation!.client.flows!.out,
      behind: step.node === request.step.node ? outgoingFlowOf(step) : undefined,
    }))
  }
}

/** A sender may stop waiting without closing its connection. Then only its next action shows that it has. */
function isGivenUp({ step, until: { afterOperation } }: HeldRequest): boolean {
  return afterOperation === undefined ? !step.conversation!.client.isOpen : step.node.recorder!.begun(afterOperation)
}

function isAwaited({ step: held, until }: HeldRequest, step: Step): boolean {
  const client = step.type === 'response' ? step.peer : step.node
  const isNamed = step.type === until.type && step.name === until.name
  return isNamed && client === held.node && step.conversation !== held.conversation
}

function outgoingFlowOf({ node, conversation }: Step): Flow | undefined {
  const flows = conversation?.client.flows
  return flows?.out.from.node === node ? flows.out : flows?.into
}
