import { meaningOf } from './levels/anomalies.ts'
import { counted } from '../plain.ts'
import type { AnomalyName } from './levels/anomalies.ts'
import { addTimeEdges } from './cycles/time-edges.ts'
import { cycleFinding } from './cycles/explain.ts'
import { Findings } from './levels/findings.ts'
import type { Finding } from './levels/findings.ts'
import { knotsOf, membersOf } from './graph/knots.ts'
import { DefinitionChecker, type Undecided } from './definitions/by-definition.ts'
import { isolationLevel, ruledOutBy, standingOf } from './levels/levels.ts'
import { Observer } from './history/observed.ts'
import { orderFinding } from './definitions/explain-order.ts'
import type { IsolationLevel, Standing } from './levels/levels.ts'
import type { Inference } from './history/inference.ts'
import { inferFromLists } from './lists/list-append.ts'
import type { HistoryProperty } from '../property.ts'
import type { RegisterAssumptions } from './registers/register-versions.ts'
import { inferFromRegisters } from './registers/rw-register.ts'
import { KnotSearch } from './cycles/search.ts'
import { committedIn, tableOf } from './history/table.ts'
import type { TransactionTable } from './history/table.ts'
import type { TransactionHistory, Workload } from './history/transaction.ts'
import type { Verdict, Violation } from '../verdict.ts'
import { TOGETHER } from './history/windows.ts'

export interface TransactionOptions {
  readonly workload: Workload
  /** The name or alias of the isolation level. Default: `strict-serializable`. */
  readonly consistency?: IsolationLevel | (string & {})
  /** The property name shown in violations. Default: the isolation level. */
  readonly name?: string
  /** The maximum number of dependency edges to visit while classifying anomalies, and of steps to find an order. */
  readonly budgetSteps?: number
  /** For registers: the per-key guarantees to assume. */
  readonly assume?: RegisterAssumptions
  /** For registers: the initial value. Default: null. */
  readonly initial?: unknown
}

/** A type of anomaly, with examples. */
export interface Anomaly {
  readonly name: AnomalyName
  /** The number of occurrences. Cycles count once per strongly connected component examined. */
  readonly count: number
  /** The first occurrences. */
  readonly violations: readonly Violation[]
}

/**
 * The verdict for the requested isolation level, with all anomalies found (most severe first) and their implications
 * for other levels.
 */
export type TransactionVerdict = Verdict &
  Standing & {
    readonly consistency: IsolationLevel
    readonly anomalies: readonly Anomaly[]
  }

const BUDGET_STEPS = 50_000_000

/**
 * Checks transactions against an isolation level, using only what clients observed. It infers dependencies from reads
 * and writes and looks for cycles (K. Kingsbury and P. Alvaro, "Elle: Inferring Isolation Anomalies from Experimental
 * Observations", 2020). If that is inconclusive, it searches for an order that satisfies the level's definition.
 *
 * @returns `violated` if there is a forbidden anomaly or no valid order, and `unknown` if there are no dependencies or
 * the budget is too small to find an order.
 * @throws HistoryError if an operation is not a transaction, or a value is written to the same key twice.
 */
export function checkTransactions(history: TransactionHistory, options: TransactionOptions): TransactionVerdict {
  const { workload, budgetSteps = BUDGET_STEPS } = options
  const consistency = isolationLevel(options.consistency ?? 'strict-serializable')
  const table = tableOf(history, workload)
  const findings = new Findings()
  const inference =
    workload === 'list-append'
      ? inferFromLists(table, findings)
      : inferFromRegisters(table, findings, options.assume ?? {}, options.initial ?? null)
  const dependencies = inference.builder.edges
  const { knots, steps, isCut } = findCycles(table, findings, inference, budgetSteps)
  // For lists, the version order is known except for the last appends, so only cycles need further checking.
  const parts = workload === 'list-append' ? membersOf(knots) : [committedIn(table)]
  const checker = new DefinitionChecker(new Observer(table, inference), parts, workload === 'list-append')
  const found = findings.names.flatMap((name) => [name, ...findings.marksOf(name)])
  const own = ruledOutBy(found).has(consistency) ? undefined : checker.judge(consistency, budgetSteps)
  const standing = standingOf(checker.ruledOut(found))
  if (own?.verdict === 'violated') orderFinding(own.core(), consistency, findings, table, inference)
  const anomalies = anomaliesOf(findings, table, options.name ?? consistency)
  const beside = { steps: steps + checker.steps, consistency, anomalies, ...standing }
  const forbidden = anomalies.filter(
    ({ name }) => name === 'no-order' || ruledOutBy([name, ...findings.marksOf(name)]).has(consistency),
  )
  if (forbidden.length > 0) {
    return { verdict: 'violated', violations: forbidden.flatMap(({ violations }) => violations), ...beside }
  }
  if (own?.verdict === 'unknown') {
    const reason = isCut ? outOfBudget(consistency, budgetSteps) : describeUndecided(consistency, own, budgetSteps)
    return { verdict: 'unknown', reason, ...beside }
  }
  if (dependencies === 0 && history.length > 1) return { verdict: 'unknown', reason: NO_EVIDENCE, ...beside }
  return { verdict: 'ok', ...beside }
}

/** Finds and classifies the cycles in the dependency graph. */
function findCycles(table: TransactionTable, findings: Findings, inference: Inference, budgetSteps: number) {
  addTimeEdges(inference.builder, table)
  const graph = inference.builder.build()
  const knots = knotsOf(graph)
  if (knots === undefined) return { knots, steps: graph.targets.length, isCut: false }
  const { cycles, steps, isCut } = new KnotSearch(knots, table, budgetSteps).run()
  for (const cycle of cycles) cycleFinding(cycle, findings, table, inference.reason)
  return { knots, steps: graph.targets.length + steps, isCut }
}

/** Creates a property that checks transactions against an isolation level. */
export function isolated(options: TransactionOptions): HistoryProperty {
  const name = options.name ?? isolationLevel(options.consistency ?? 'strict-serializable')
  return { kind: 'history', name, check: (history) => checkTransactions(history as TransactionHistory, options) }
}

const NO_EVIDENCE = 'no dependencies between transactions were found, so there is nothing to check'

function describeUndecided(consistency: IsolationLevel, { neededSteps }: Undecided, budgetSteps: number): string {
  const problem = `the known version order contains no anomaly, but a complete order that satisfies ${consistency} was`
  if (neededSteps === undefined) return `${problem} not found within ${counted(budgetSteps, 'step')}`
  return (
    `${problem} only searched for in groups of ${TOGETHER} transactions. ` +
    `To search all together, raise the budget to at least ${neededSteps} steps, or record a shorter history`
  )
}

function outOfBudget(consistency: IsolationLevel, budgetSteps: number): string {
  return `${consistency}: undecided after ${counted(budgetSteps, 'step')}`
}

function anomaliesOf(findings: Findings, table: TransactionTable, property: string): readonly Anomaly[] {
  return findings.names.map((name) => ({
    name,
    count: findings.count(name),
    violations: findings.of(name).map((finding) => violationOf(finding, table, property)),
  }))
}

function violationOf(
  { name, transactions, because }: Finding,
  { operations }: TransactionTable,
  property: string,
): Violation {
  const involved = transactions.map((transaction) => operations[transaction]!)
  const answered = involved.filter(({ outcome }) => outcome === 'ok')
  const last =
    answered.length === 0
      ? involved[0]!
      : answered.reduce((left, right) => (left.returnedAtMs > right.returnedAtMs ? left : right))
  return {
    property,
    shape: name,
    summary: `${name}, ${meaningOf(name)}: ${involved.length === 1 ? '1 transaction' : `${involved.length} transactions`}`,
    because,
    operations: involved.map(({ id }) => id),
    atMs: last.returnedAtMs,
    atEvent: last.returnedAtEvent,
  }
}
