/** The traffic between recorded nodes and names that were not recorded, such as services and clients. */
import { type HttpMessage, NOT_SENT_CODES } from '../../nodes/system/http/messages.ts'
import { decodePlain } from '../../sim/encoding/encoding.ts'
import type { Millis, NodeId, Tagged } from '../../sim/machine/machine.ts'
import type { SaidMessage } from './outputs.ts'
import type { Survey } from './survey.ts'

/** A message that has left a recorded node for a name that was not recorded. */
export interface OutsideMessage extends SaidMessage {
  readonly wallClock: Millis
}

/** Follows what one node has sent to unrecorded names, and how its HTTP calls have ended. */
export class OutsideCalls {
  /** In the order of sending, without the calls that had no effect. */
  private readonly messages = new Set<OutsideMessage>()
  /** The HTTP calls of the current incarnation that have no answer yet. */
  private readonly open = new Map<string, OutsideMessage>()

  sent(said: SaidMessage, wallClock: Millis): void {
    const message = { ...said, wallClock }
    this.messages.add(message)
    if (said.type !== 'http/request') return
    const { id } = decodePlain(said.bytes) as unknown as HttpMessage
    this.open.set(callKey(said.to, id), message)
  }

  heard(from: NodeId, message: Tagged): void {
    const answer = message as HttpMessage
    if (answer.type !== 'http/response' && answer.type !== 'http/error') return
    const key = callKey(from, answer.id)
    const request = this.open.get(key)
    this.open.delete(key)
    const mayHaveEffect =
      answer.type === 'http/response' ? !rulesOutEffect(answer.response.status) : !NOT_SENT_CODES.has(answer.code)
    if (request !== undefined && !mayHaveEffect) this.messages.delete(request)
  }

  /** The process has ended. Its open calls count as received, like those whose connection broke. */
  abandonOpenCalls(): void {
    this.open.clear()
  }

  /** The calls whose answer the node still waits for. */
  get unanswered(): readonly OutsideMessage[] {
    return [...this.open.values()]
  }

  /** The messages that their receivers are taken to have handled. */
  get handled(): readonly OutsideMessage[] {
    return [...this.messages.difference(new Set(this.open.values()))]
  }
}

/** A server can fail after its work, so only 503 among the server errors promises that nothing was done. */
function rulesOutEffect(status: number): boolean {
  return (status >= 400 && status < 500) || status === 503
}

function callKey(service: NodeId, id: number): string {
  return `${id} ${service}`
}

/**
 * The unrecorded names that send requests to the recorded nodes, such as clients and HTTP servers. They speak first,
 * whereas a service only answers.
 */
export function findRequesters({ logs }: Survey): ReadonlySet<NodeId> {
  const requesters = new Set<NodeId>()
  for (const { sent, heard, incarnations } of logs.values()) {
    const firstSent = new Map(sent.toReversed().map(({ peer, place }) => [peer, place]))
    // Without its first segments, a recording does not show who spoke first.
    const hasBeginning = incarnations[0]?.segments[0]!.head.segment === 0
    for (const { peer, place } of heard) {
      const speaksFirst = place <= (firstSent.get(peer) ?? Infinity)
      if (!logs.has(peer) && (speaksFirst || !hasBeginning)) requesters.add(peer)
    }
  }
  for (const { called } of logs.values()) for (const service of called) requesters.delete(service)
  return requesters
}
