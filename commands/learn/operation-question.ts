import type { RunPlan } from '../../explore/result.ts'
import type { Playback } from '../../explore/playback/playback.ts'
import { planRun } from '../../explore/plan/plan-run.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { Decision } from '../../explore/session/session.ts'
import type { PlainData } from '../../sim/machine/machine.ts'
import { actionOf, dataWords, inputWords } from '../../reports/text/data.ts'
import type { Question } from './prompt.ts'
import { isRecord } from '../../sim/machine/records.ts'

type Fields = { readonly [name: string]: PlainData }

/** Only this many of the most recent values in the plan are offered. */
const MAX_VALUES = 30

/** A group of similar operations, such as all reads. */
interface Kind {
  readonly inputs: readonly PlainData[]
  /** The fields that vary within the group. Undefined if the input is not an object. */
  readonly fields: readonly string[] | undefined
}

export interface Asking {
  readonly scenario: Scenario
  readonly playback: Playback
  /** The chosen node. */
  readonly node: string | undefined
  /** Masks the credentials of the run. */
  readonly redact: <Data>(data: Data) => Data
  readonly ask: (question: Question) => void
  readonly decide: (decision: Decision) => void
}

/**
 * Prompts for the kind, values and client of a new operation. Undefined if the scenario has no operations or clients.
 */
export function operationQuestion(asking: Asking): Question | undefined {
  const { plan } = asking.playback
  const kinds = kindsOf(inputsOf(asking.scenario, plan))
  if (kinds.length === 0 || clientsOf(plan).length === 0) return undefined
  return {
    ask: 'Which operation should a client send?',
    options: kinds.map((kind) => kindWords(kind, asking)),
    answered: (option = 0) => askForValues(asking, kinds[option]!, {}),
  }
}

/** Adds the scenario's default workload, because this run may lack some kinds of operation. */
function inputsOf(scenario: Scenario, plan: RunPlan): readonly PlainData[] {
  const { operations } = planRun(scenario, plan.seed, scenario.defaults)
  return [...operations, ...plan.operations].map(({ input }) => input)
}

function kindsOf(inputs: readonly PlainData[]): readonly Kind[] {
  const kinds = new Map<string, PlainData[]>()
  for (const input of inputs) {
    const action = isRecord(input) ? actionOf(input) : undefined
    const name = isRecord(input)
      ? `${action && String(input[action])} ${Object.keys(input).sort().join()}`
      : typeof input
    const known = kinds.get(name)
    if (known === undefined) kinds.set(name, [input])
    else known.push(input)
  }
  return [...kinds.values()].map((alike) => {
    const [first] = alike
    const action = isRecord(first) ? actionOf(first) : undefined
    return {
      inputs: alike,
      fields: isRecord(first) ? Object.keys(first).filter((field) => field !== action) : undefined,
    }
  })
}

function kindWords({ inputs, fields = ['value'] }: Kind, { redact }: Asking): string {
  const example = redact(inputs[0])
  const action = isRecord(example) ? actionOf(example) : undefined
  const name = isRecord(example) && action !== undefined ? String(example[action]) : 'an operation'
  return fields.length === 0 ? name : `${name}, with ${fields.join(' and ')}: such as ${inputWords(example)}`
}

/** Prompts for each field, then for the client. */
function askForValues(asking: Asking, kind: Kind, chosen: Fields): void {
  const { inputs, fields } = kind
  const field = fields === undefined ? 'value' : fields.find((name) => !(name in chosen))
  if (field === undefined) return askForClient(asking, { ...(inputs[0] as Fields), ...chosen })
  const values = distinct(inputs.map((input) => (fields === undefined ? input : (input as Fields)[field])))
  asking.ask({
    ask: `${field}: type it, or choose one`,
    // A value is masked with the name of its field, which may show that it is a credential.
    options: values.map((value) => dataWords(asking.redact({ [field]: value })[field])),
    canType: true,
    answered: (option, text) => {
      const value = option === undefined ? typedValue(text, values) : values[option]
      if (fields === undefined) askForClient(asking, value)
      else askForValues(asking, kind, { ...chosen, [field]: value })
    },
  })
}

function askForClient(asking: Asking, input: PlainData): void {
  const { playback, node } = asking
  const clients = clientsOf(playback.plan)
  const names = clients.map((client) => nameOf(playback, client))
  const decide = (option = 0): void => asking.decide({ kind: 'operation', client: clients[option]!, input })
  if (clients.length === 1) return decide()
  asking.ask({
    ask: `Which client should send ${inputWords(asking.redact(input))} after its planned operations?`,
    options: names,
    chosen: Math.max(0, node === undefined ? 0 : names.indexOf(node)),
    answered: decide,
  })
}

function clientsOf({ settings, operations }: RunPlan): readonly number[] {
  const planned = operations.map(({ client }) => client)
  const all = Array.from({ length: settings.clients }, (_, client) => client)
  return [...new Set([...all, ...planned])].sort((a, b) => a - b)
}

/** The client's name in the history, if it has run an operation. */
function nameOf({ plan, result }: Playback, client: number): string {
  const own = plan.operations.find((operation) => operation.client === client)?.id
  const process = result.history.find(({ id }) => id === own)?.process
  return process?.split('/')[0] ?? `c${client + 1}`
}

/** Keeps the text if all other values are strings. Otherwise tries to parse it as JSON. */
function typedValue(text: string, others: readonly PlainData[]): PlainData {
  if (others.length > 0 && others.every((value) => typeof value === 'string')) return text
  try {
    return JSON.parse(text) as PlainData
  } catch {
    return text
  }
}

/** The latest first. */
function distinct(values: readonly PlainData[]): readonly PlainData[] {
  const known = new Map<string, PlainData>()
  for (const value of [...values].reverse()) {
    const words = dataWords(value)
    if (!known.has(words)) known.set(words, value)
    if (known.size === MAX_VALUES) break
  }
  return [...known.values()]
}
