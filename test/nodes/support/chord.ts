import type { Peer } from '../../../nodes/chord/messages/identifiers.ts'
import type { ChordMessage, Pair } from '../../../nodes/chord/messages/messages.ts'
import type { ChordConfiguration } from '../../../nodes/chord/node.ts'
import { formatNode } from '../../../nodes/chord/state/persistence.ts'
import type { ChordState } from '../../../nodes/chord/state/state.ts'
import { HandDriven, type Message } from './hand-driven.ts'
import { chordNodeWithBug } from '../../../nodes/chord/bugs/index.ts'
import type { BugOption } from '../../../nodes/planted-bug.ts'

/** Reads the ring position from the name: `n200` and `k200` are both at 200 of 256. */
export function placeOf(text: string): number {
  return Number(text.slice(1))
}

export function peer(node: string): Peer {
  return { node, id: placeOf(node) }
}

export function pair(key: string, version: number): Pair {
  return { key, place: placeOf(key), value: `${key} ${version}`, version }
}

type Sent = Extract<ChordMessage, { readonly request: number }> & Message

/** One node on a ring of 256 positions. The test plays all other nodes. */
export class OneNode extends HandDriven<ChordState> {
  constructor(self: string, members: readonly string[], given: Partial<ChordConfiguration & BugOption> = {}) {
    const configuration = { members, bits: 8, identify: placeOf, redundancy: 2, copies: 2, ...given }
    super(chordNodeWithBug(configuration), self, formatNode(self, members.includes(self) ? 'first' : 'outside'))
  }

  get successors(): readonly string[] {
    return this.state.successors.map(({ node }) => node)
  }

  /** Lets every pending request time out. */
  silence(): void {
    const requests = Array.from(this.state.pending.keys())
    for (const request of requests) {
      while (this.state.pending.has(request)) this.fire({ type: 'retry', request } as unknown as string)
    }
  }

  /** Answers the last request of this type that was sent to a node. */
  answer(from: string, type: Sent['type'], reply: Omit<Record<string, unknown>, 'request'>): readonly Message[] {
    let asked: number | undefined
    for (const [request, { to, message }] of this.state.pending) {
      if (to.node === from && message.type === type) asked = request
    }
    if (asked === undefined) throw new Error(`${from} was asked no ${type}`)
    return this.receive(from, { ...reply, request: asked }).map(({ message }) => message)
  }

  /** Answers AskNeighbours as a member with these neighbours. */
  neighbours(from: string, predecessor: string | null, successors: readonly string[]): readonly Message[] {
    return this.answer(from, 'AskNeighbours', {
      type: 'Neighbours',
      member: true,
      predecessor: predecessor === null ? null : peer(predecessor),
      successors: successors.map(peer),
    })
  }
}
