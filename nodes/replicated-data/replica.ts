import type { Machine, Millis, NodeId } from '../../sim/machine/machine.ts'
import { readAtomically, writeAtomically } from '../storage/atomic-file.ts'
import { changed, type Document, documentRules, merged, newDocument, type DocumentRules } from './document.ts'
import type { Message } from './messages.ts'

export interface ReplicaOptions {
  readonly replicas: readonly NodeId[]
  readonly gossipEveryMs: Millis
}

export interface ReplicaState {
  document: Document
  told: number
}

const PATH = 'document'

/**
 * A replica that accepts changes without coordination and periodically gossips its state to a random peer. Merged state
 * is persisted only with the next local change, since gossip restores it after a crash.
 */
export function replica(
  options: ReplicaOptions,
  overrides: Partial<DocumentRules> = {},
): Machine<ReplicaState, Message, 'gossip'> {
  const { gossipEveryMs } = options
  const rules = { ...documentRules, ...overrides }
  return {
    start: (ctx) => {
      ctx.setTimer('gossip', gossipEveryMs)
      const document = readAtomically(ctx.disk, PATH) as unknown as Document | undefined
      return { document: document === undefined ? newDocument : rules.kept(document, ctx.self), told: 0 }
    },
    onMessage: (state, ctx, from, message) => {
      if (message.type === 'Merge') state.document = merged(state.document, message.document, rules)
      if (message.type !== 'Request') return
      state.document = changed(state.document, ctx.self, message.change)
      writeAtomically(ctx.disk, PATH, state.document)
      ctx.send(from, { type: 'Done', id: message.id })
    },
    onTimer: (state, ctx) => {
      const others = options.replicas.filter((id) => id !== ctx.self)
      if (others.length === 0) return
      ctx.send(ctx.random.pick(others), { type: 'Merge', number: ++state.told, document: state.document })
      ctx.setTimer('gossip', gossipEveryMs)
    },
  }
}
