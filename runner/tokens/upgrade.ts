/** Turns the payload of an earlier release's token into today's. No other code knows the versions of tokens. */
import type { Settings } from '../../explore/scenario/scenario.ts'
import type { Payload } from './payload.ts'

export const TOKEN_VERSION = 8

/** The version in which script tests began to name their steps. Earlier ones describe each fault in a sentence. */
const SCRIPT_VERSION = 4

interface EarlierPayload extends Payload {
  /** In versions 5 to 7: the version that the run would have had without its newer faults. */
  readonly v?: string
  /** Version 7 says whether the socket rules applied. The scenario decides that now. */
  readonly s: Settings & { readonly socketRules?: boolean }
}

export function upgradePayload(version: number, { v: versionOfRun, s, ...rest }: EarlierPayload): Payload {
  const { socketRules: _, ...settings } = s
  const isScript = version === SCRIPT_VERSION || versionOfRun === `v${SCRIPT_VERSION}`
  return { ...rest, s: settings, ...(isScript && { t: rest.t ?? { random: false } }) }
}
