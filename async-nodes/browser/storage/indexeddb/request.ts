import { refuseIf } from './errors.ts'
import { type Backing, Target } from './targets.ts'

export class Request extends Target {
  readonly source: Backing | null
  transaction: Backing | null
  readyState: 'pending' | 'done' = 'pending'
  private outcome: { readonly result: unknown; readonly error: DOMException | null } = {
    result: undefined,
    error: null,
  }

  constructor(source: Backing | null, transaction: Backing | null) {
    super()
    this.source = source
    this.transaction = transaction
  }

  get result(): unknown {
    return this.finished.result
  }

  get error(): DOMException | null {
    return this.finished.error
  }

  finish(result: unknown, error: DOMException | null = null): void {
    this.readyState = 'done'
    this.outcome = { result, error }
  }

  private get finished(): Request['outcome'] {
    refuseIf(this.readyState !== 'done', 'InvalidStateError', 'The request has not finished.')
    return this.outcome
  }
}
