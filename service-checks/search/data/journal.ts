import type { CauseStep } from '../../results/finding-cause.ts'
import type { DataAccess } from '../../../stores/contract/data-access.ts'

/** A request to a store or a fake, in a trial that had a world of its own. */
export interface JournalStep
  extends DataAccess, Pick<CauseStep, 'call' | 'from' | 'to' | 'name' | 'statement' | 'source' | 'sent' | 'library'> {
  readonly id: string
  /** As it was sent. */
  readonly label: string
  /** Equal for the steps on one connection. */
  readonly connection: number
  readonly beginsTransaction: boolean
  readonly outcome?: NonNullable<CauseStep['reply']>['outcome']
  /** True if the server has refused it. Only `petrel test` knows this and `outcome`. */
  readonly hasFailed?: boolean | undefined
  /** Positions in the order of all requests and responses. A held request is seen before it arrives. */
  readonly seenAt: number
  readonly answeredAt?: number | undefined
  /** True if the trial has held it or its response, or has injected its fault there. */
  readonly isHit: boolean
  readonly isLost: boolean
  readonly isMock?: boolean
  /** True if it came after the state was read. */
  readonly isFollowUp: boolean
}
