/** Words the options that a finding offers. */
import type { Hint, OperationFinding, SideEffectEvidence } from '../../results/operation-results.ts'
import { literal } from './words.ts'

/** A sentence that ends with something to paste, which must not be broken across lines. */
export interface Offer {
  readonly sentence: string
  readonly code: string
}

const EVIDENCE: Readonly<Record<SideEffectEvidence, string>> = {
  'best effort': 'is written as a best effort, and no operation reads it',
  'shared log': 'gets rows from several operations, and no operation reads it',
  'written when refused': 'also gets a row when a call is refused, and no operation reads it',
  touch: 'is a time that every call refreshes',
  'attempt counter': 'grows when a worker tries again',
  mock: 'is a mock, so Petrel cannot see what the real function does',
  total: 'may be counted by another statement than the page',
}

function ofOption<Option extends Hint['option']>(
  hints: readonly Hint[],
  option: Option,
): Extract<Hint, { option: Option }>[] {
  return hints.filter((hint): hint is Extract<Hint, { option: Option }> => hint.option === option)
}

/** A check in a test takes its options as JavaScript, and `petrel test` as JSON. */
export type OptionSyntax = 'javascript' | 'json'

type OptionValue = string | number | boolean | readonly OptionValue[] | ReadonlyMap<string, OptionValue>

/** More entries than these fill the screen, and `petrel accept` writes them too. */
const MAX_BRIEF_ENTRIES = 2

function valueText(value: OptionValue, syntax: OptionSyntax): string {
  if (typeof value !== 'object') return syntax === 'json' ? JSON.stringify(value) : literal(value)
  if ('length' in value) return `[${value.map((item) => valueText(item, syntax)).join(', ')}]`
  return `{ ${Array.from(value, ([key, item]) => `${valueText(key, syntax)}: ${valueText(item, syntax)}`).join(', ')} }`
}

export function optionText(option: string, value: OptionValue, syntax: OptionSyntax = 'javascript'): string {
  return `${syntax === 'json' ? `"${option}"` : option}: ${valueText(value, syntax)}`
}

export function offersOf(
  { hints, known }: OperationFinding,
  syntax: OptionSyntax = 'javascript',
  isBrief = false,
): readonly Offer[] {
  const offers: Offer[] = []
  const offer = (sentence: string, option: string, value: Extract<OptionValue, object>): void => {
    const code = optionText(option, value, syntax)
    if ([...value].length > 0) offers.push({ sentence, code })
  }
  const states = ofOption(hints, 'failureStates')
  const valuesAt = (path: string): OptionValue => {
    const values = states.filter((state) => state.path === path).map(({ value }) => value)
    return values.length === 1 ? values[0]! : values
  }
  offer(
    'If this is how the service marks a failed operation:',
    'failureStates',
    new Map(states.map(({ path }) => [path, valuesAt(path)])),
  )
  const undoing = new Map(ofOption(hints, 'compensations').map(({ path, undoneBy }) => [path, undoneBy]))
  offer('If the second undoes the first:', 'compensations', undoing)
  offer(
    'If duplicates are harmless:',
    'atLeastOnce',
    ofOption(hints, 'atLeastOnce').map(({ path }) => path),
  )
  const ignored = ofOption(hints, 'ignore')
  const reasons = ignored.map(({ path, evidence }) => `${path} ${EVIDENCE[evidence]}.`).join(' ')
  offer(`${reasons} If this does not matter:`, 'ignore', [...new Set(ignored.map(({ path }) => path))])
  if (isBrief && known.length > MAX_BRIEF_ENTRIES)
    offers.push({ sentence: 'To accept all findings for now:', code: 'npx petrel accept' })
  else offer('To accept it for now:', 'known', known)
  return offers
}
