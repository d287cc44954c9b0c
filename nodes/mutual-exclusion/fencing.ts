import { samePlain } from '../../checks/plain.ts'
import type { RegisterMessage, Token } from './messages.ts'
import { isEarlier, isSame } from './ricart-agrawala.ts'

export interface RegisterState {
  items: readonly number[]
  /** The highest fencing token seen. Requests with a lower one are rejected. */
  fence: Token
}

type RegisterRequest = Extract<RegisterMessage, { readonly type: 'Read' | 'Write' }>

/** The register's fencing decisions. A planted bug replaces one of them. */
export interface RegisterRules {
  readonly isOver: (state: RegisterState, token: Token) => boolean
  /**
   * Whether the request changes nothing and needs no sync. Lock holders retry until they get a reply, so on a slow
   * disk, syncing every retry would delay the reply forever.
   */
  readonly isRepeated: (state: RegisterState, request: RegisterRequest) => boolean
  /** Selects the state to persist. */
  readonly kept: (state: RegisterState) => RegisterState
}

export const registerRules: RegisterRules = {
  isOver: ({ fence }, token) => isEarlier(token, fence),
  isRepeated: ({ fence, items }, request) =>
    isSame(request.token, fence) && (request.type === 'Read' || samePlain(request.items, items)),
  kept: (state) => state,
}
