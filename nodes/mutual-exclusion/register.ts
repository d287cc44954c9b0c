import type { Machine } from '../../sim/machine/machine.ts'
import { readAtomically, writeAtomically } from '../storage/atomic-file.ts'
import { registerRules, type RegisterState, type RegisterRules } from './fencing.ts'
import type { Message } from './messages.ts'

const PATH = 'register'
const FIRST: RegisterState = { items: [], fence: { number: 0, holder: '' } }

/**
 * A resource protected by the lock and by fencing. The lock alone is not enough, because a holder's request can arrive
 * after it has crashed and another node has the lock. Each request therefore carries a token, and tokens below the
 * highest seen are rejected. Reads also advance the fence, so that the value cannot change between a holder's read and
 * its write.
 */
export function register(overrides: Partial<RegisterRules> = {}): Machine<RegisterState, Message> {
  const rules = { ...registerRules, ...overrides }
  return {
    start: ({ disk }) => ({ ...FIRST, ...(readAtomically(disk, PATH) as unknown as RegisterState | undefined) }),
    onMessage: (state, ctx, from, message) => {
      if (message.type !== 'Read' && message.type !== 'Write') return
      const { token } = message
      if (rules.isOver(state, token)) {
        ctx.note('refuses a stale token')
        ctx.send(from, { type: 'Refused', token })
        return
      }
      if (!rules.isRepeated(state, message)) {
        state.fence = token
        if (message.type === 'Write') state.items = message.items
        writeAtomically(ctx.disk, PATH, rules.kept(state))
      }
      ctx.send(
        from,
        message.type === 'Write' ? { type: 'Written', token } : { type: 'Contents', token, items: state.items },
      )
    },
  }
}
