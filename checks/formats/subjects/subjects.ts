import { CONSISTENCIES } from '../../consistency/registry.ts'
import { check, findLinearizingRepairs } from '../../linearizability/linearizable.ts'
import { initialStatesOf, startingAs, validOnlyFrom } from '../../initial.ts'
import type { History } from '../../history.ts'
import type { Model } from '../../model.ts'
import { casRegister } from '../../models/cas-register.ts'
import { counter } from '../../models/counter.ts'
import { dictionary } from '../../models/dictionary.ts'
import { foundDictionary } from '../../models/found-dictionary.ts'
import { kv } from '../../models/kv.ts'
import { lock } from '../../models/lock.ts'
import { multiRegister } from '../../models/multi-register.ts'
import { queue, stack } from '../../models/queue.ts'
import { register } from '../../models/register.ts'
import { set } from '../../models/set.ts'
import { canonical, inWords } from '../../plain.ts'
import { translate } from './dialect.ts'
import type { Dialect } from './dialect.ts'
import * as dialects from './dialects.ts'
import { judgeSubjects } from './judge-subjects.ts'
import type { Subject } from './subject.ts'
import type { Verdict, Violation } from '../../verdict.ts'
import { multiRegisterHistory } from './multi-register.ts'
import { transactionSubjects } from './transaction-subjects.ts'

/** All models that `petrel check --model` accepts. */
export const subjects: readonly Subject[] = [
  linearizable(register, dialects.registerDialect, 'a register that is read and written'),
  linearizable(casRegister, dialects.casRegisterDialect, 'a register with compare and set'),
  linearizable(kv, dialects.kvDialect, 'a map of strings with get, put, append and delete'),
  linearizable(dictionary, dialects.dictionaryDialect, 'a map of any values with get and set'),
  linearizable(
    foundDictionary,
    dialects.foundDictionaryDialect,
    'a map whose operations all return the previous value',
  ),
  linearizable(set, dialects.setDialect, 'a set'),
  linearizable(queue, dialects.queueDialect, 'a queue, first in, first out'),
  linearizable(stack, dialects.stackDialect, 'a stack, last in, first out'),
  linearizable(counter, dialects.counterDialect, 'a counter'),
  linearizable(lock, dialects.lockDialect, 'a lock'),
  {
    ...linearizable(multiRegister, { words: [] }, 'registers that are read and written atomically in groups'),
    operations: ['txn'],
    read: multiRegisterHistory,
  },
  ...transactionSubjects,
  ...judgeSubjects,
]

function linearizable(model: Model, dialect: Dialect, about: string): Subject {
  const weaker = CONSISTENCIES.filter(({ registersOnly }) => !registersOnly || model.register !== undefined)
  return {
    name: model.name,
    about,
    operations: dialect.words.map(({ action }) => action),
    consistencies: ['linearizable', ...weaker.map(({ name }) => name)],
    read: (recording) => translate(recording, dialect),
    stateOf: (value) => stateIn(model, value),
    judge: (history, options) => {
      const asked = weaker.find(({ name }) => name === options.consistency)
      const judge: Checker = (some, begun, budgetSteps = options.budgetSteps) => {
        const budget = budgetSteps === undefined ? {} : { budgetSteps }
        return asked === undefined ? check(some, begun, budget) : asked.judge(some, begun, budget)
      }
      return checkFromInitialStates(history, model, options.initial, judge)
    },
    findRepairs: (history, violation, { consistency, initial }) => {
      if (weaker.some(({ name }) => name === consistency)) return []
      return findLinearizingRepairs(history, initial === undefined ? model : startingAs(model, initial), violation)
    },
    describe: model.describe,
  }
}

type Checker = (history: History<any, any>, model: Model, budgetSteps?: number) => Verdict

/** The budget of an initial state that does not remove the violations, and so is probably wrong. */
const UNLIKELY_STATE_STEPS = 20_000
/** Up to this many operations, every initial state gets the whole budget. */
const SHORT_HISTORY = 1000

/**
 * Histories do not record the initial state, so if the default one fails, this tries others inferred from the history.
 * One that fits makes the verdict unknown.
 */
function checkFromInitialStates(history: History<any, any>, model: Model, initial: unknown, judge: Checker): Verdict {
  if (initial !== undefined) return judge(history, startingAs(model, initial))
  const verdict = judge(history, model)
  if (verdict.verdict !== 'violated') return verdict
  const states = initialStatesOf(history, model)
  const ofWrongKey = states.length > 1 ? operationsOfKey(verdict.violations[0]!, history, model) : undefined
  // No fast algorithm applies to a collection that begins with members, and its states are large.
  const trialSteps = model.collection !== undefined && history.length > SHORT_HISTORY ? UNLIKELY_STATE_STEPS : undefined
  let open: Verdict | undefined
  for (const state of states) {
    const begun = startingAs(model, state)
    if (ofWrongKey !== undefined && judge(ofWrongKey, begun).verdict === 'violated') continue
    const removesViolations = (): boolean =>
      verdict.violations.every(
        (violation) => judge(operationsOf(violation, history), begun, trialSteps).verdict === 'ok',
      )
    const other = judge(history, begun, trialSteps === undefined || removesViolations() ? undefined : trialSteps)
    if (other.verdict === 'ok') return validOnlyFrom(state, other.steps)
    if (other.verdict !== 'unknown' || open !== undefined) continue
    // A violation that depends on the default initial state proves nothing while another state is undecided.
    if (removesViolations()) {
      const reason = `the history is invalid from the default initial state, and could not be checked from ${inWords(state)}: ${other.reason}`
      open = { ...other, reason }
    }
  }
  return open ?? verdict
}

/**
 * The operations on the violation's key, which refute most initial states quickly. Undefined if there is only one key.
 */
function operationsOfKey(violation: Violation, history: History<any, any>, { key }: Model) {
  const [first] = operationsOf(violation, history)
  if (key === undefined || first === undefined || history.some(({ input }) => key(input) === undefined))
    return undefined
  const some = history.filter(({ input }) => key(input) === key(first.input))
  return some.length < history.length ? some : undefined
}

function operationsOf({ operations }: Violation, history: History<any, any>): History<any, any> {
  const ids = new Set(operations)
  return history.filter(({ id }) => ids.has(id))
}

/** Converts a user's value to a model state, or describes the expected value. */
function stateIn({ name, text, sum, collection }: Model, value: unknown): { readonly state: unknown } | string {
  if (text !== undefined) return { state: value === null ? '' : typeof value === 'string' ? value : canonical(value) }
  if (sum !== undefined && !Number.isSafeInteger(value)) return 'a whole number'
  if (collection !== undefined && !Array.isArray(value)) return 'a list, such as [1,2]'
  if (name === multiRegister.name && (typeof value !== 'object' || value === null || Array.isArray(value))) {
    return 'an object with the value of each register, such as {"x":0,"y":0}'
  }
  return { state: value }
}
