import { samePlain } from '../../checks/plain.ts'
import type { RegisterMessage, Token } from './messages.ts'
import { isEarlier, isSame } from './ricart-agrawala.ts'

export interface RegisterState {
  items: readonly number[]
  /** The latest token that was seen: whoever comes with an earlier one is refused. */
  fence: Token
}

type RegisterRequest = Extract<RegisterMessage, { readonly type: 'Read' | 'Write' }>

/** The rules of fencing, so that a planted bug is one other rule. */
export interface RegisterRules {
  readonly isOver: (state: RegisterState, token: Token) => boolean
  /**
   * True where the request would change nothing, so that it costs no sync. A holder asks again until it is answered: on a
   * disk that is slower than that, each repetition would put the answer further off, for good.
   */
  readonly isRepeated: (state: RegisterState, request: RegisterRequest) => boolean
  /** What is kept of the state over a restart. */
  readonly kept: (state: RegisterState) => RegisterState
}

export const registerRules: RegisterRules = {
  isOver: ({ fence }, token) => isEarlier(token, fence),
  isRepeated: ({ fence, items }, request) =>
    isSame(request.token, fence) && (request.type === 'Read' || samePlain(request.items, items)),
  kept: (state) => state,
}
