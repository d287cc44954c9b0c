/**
 * Estimates the effect of a call to a mock. A mock hides what its real function does. Its arguments and its result are
 * the only evidence, and never its name.
 */
import type { MockCall, NamedValue } from '../../agent/protocol.ts'
import type { Changes, MockStep } from '../../search/data/trial.ts'
import { forEachLeaf } from '../../search/data/values.ts'
import { REFERENCE_COLUMN } from '../../search/explain/contents.ts'
import { isIdempotencyKey } from '../../search/run/fake-effects.ts'

const EMAIL_ADDRESS = /^[^\s@]+@[^\s@]+$/
/**
 * The factors by which two forms of one amount may differ. A service often stores dollars and charges cents, or the
 * other way round.
 */
const UNIT_FACTORS = [1, 100, 0.01]

export class MockEvidence {
  private readonly keyNames: readonly string[]
  /** The texts in the rows that the trial has written. */
  private readonly storedTexts = new Set<string>()
  private readonly storedAmounts = new Set<number>()
  private readonly newIds = new Set<string>()

  /** `keyNames` is the option `idempotencyKeys`. */
  constructor({ tables, oldValues }: Changes, keyNames: readonly string[]) {
    this.keyNames = keyNames
    for (const { key, added, removed } of Object.values(tables)) {
      forEachLeaf(added, '', (value, path) => {
        this.storedTexts.add(String(value))
        const name = path.slice(path.lastIndexOf('.') + 1)
        if (value !== null && isAmount({ name, value })) this.storedAmounts.add(Number(value))
      })
      if (key.length !== 1 || removed.length > 0) continue
      for (const row of added) this.newIds.add(String(row[key[0]!]))
    }
    for (const value of oldValues) this.newIds.delete(value)
  }

  /**
   * Whether a call has failed, or repeats an idempotency key. `earlier` are the calls to any mock that the trial has
   * made before this one.
   */
  isFailedOrRepeated(call: MockCall, earlier: readonly MockCall[]): boolean {
    if (!hasSucceeded(call)) return true
    const key = this.findKey(call)
    if (key === undefined) return false
    return earlier.some((other) => other.step === call.step && hasSucceeded(other) && this.findKey(other) === key)
  }

  findEffect(call: MockCall, followsWrite: boolean): MockStep['effect'] {
    if (this.findKey(call) !== undefined) return 'evident'
    const passesAmount = call.parameters.some((parameter) => this.isStoredAmount(parameter))
    if (isLookup(call) && !(passesAmount && this.onlyConfirms(call))) return 'none'

    const passesNewId = call.parameters.some(({ value }) => this.newIds.has(String(value)))
    const storesReceipt = listReceipts(call).some((receipt) => this.storedTexts.has(receipt))
    if (passesAmount && storesReceipt) return 'evident'
    if (call.outcome === 'returned') return passesAmount ? 'possible' : 'none'
    return followsWrite && (passesAmount || passesNewId) ? 'evident' : 'possible'
  }

  /** An amount outweighs an address, because a charge may name where its receipt goes. */
  mayBeNotice({ parameters }: MockCall): boolean {
    if (parameters.some((parameter) => this.isStoredAmount(parameter))) return false
    return parameters.some(({ value }) => EMAIL_ADDRESS.test(String(value)))
  }

  /** Whether a result only repeats arguments, or has codes such as a status. A quote is stored, and a rate is a fraction. */
  private onlyConfirms({ outcome, parameters, result }: MockCall): boolean {
    const isEcho = ({ value }: NamedValue): boolean => parameters.some((parameter) => parameter.value === value)
    const isCode = (field: NamedValue): boolean => Number.isInteger(field.value) && !this.isStoredAmount(field)
    return outcome === 'resolved' && result.every((field) => field.name !== '' && (isEcho(field) || isCode(field)))
  }

  private findKey({ parameters }: MockCall): NamedValue['value'] | undefined {
    // The name of a header has hyphens, unlike that of a field.
    const isKey = ({ name, value }: NamedValue): boolean =>
      isIdempotencyKey({ field: [name.includes('-') ? 'headers' : 'body', name], value }, this.keyNames)
    return parameters.find(isKey)?.value
  }

  private isStoredAmount(parameter: NamedValue): boolean {
    if (!isAmount(parameter)) return false
    return (
      UNIT_FACTORS.some((factor) => this.storedAmounts.has(Number((Number(parameter.value) * factor).toFixed(2)))) ||
      this.storedAmounts.has(Number(parameter.value))
    )
  }
}

/** A later call refers to `call` if it names what that call has done, as a refund names its charge. */
export function refersTo(later: MockCall, call: MockCall): boolean {
  if (later.outcome !== 'resolved') return false
  const passed = later.parameters.map(({ value }) => String(value))
  if (listReceipts(call).some((receipt) => passed.includes(receipt))) return true
  return passed.length > 0 && passed.every((text) => call.parameters.some(({ value }) => String(value) === text))
}

function hasSucceeded({ outcome }: MockCall): boolean {
  return outcome === 'returned' || outcome === 'resolved'
}

/** A lookup only reads a value, such as a tax rate or a feature flag. */
function isLookup({ parameters, result }: MockCall): boolean {
  if (result.length === 0) return false
  if (result.every(({ name, value }) => typeof value === 'number' && !REFERENCE_COLUMN.test(name))) return true
  const isYesOrNo = result[0]!.name === '' && typeof result[0]!.value === 'boolean'
  return isYesOrNo && !parameters.some(isAmount)
}

/** Whether a value may be an amount. Leaves out 0 and 1, which match by chance. */
function isAmount({ name, value }: NamedValue): boolean {
  return typeof value !== 'boolean' && Math.abs(Number(value)) > 1 && !REFERENCE_COLUMN.test(name)
}

/** The texts and ids that the mock has made up, such as the id of a charge. */
function listReceipts({ parameters, result }: MockCall): readonly string[] {
  const identifiers = result.filter(({ name, value }) => typeof value === 'string' || REFERENCE_COLUMN.test(name))
  const madeUp = identifiers.filter(({ value }) => !parameters.some((parameter) => parameter.value === value))
  return madeUp.map(({ value }) => String(value))
}
