/** The few changes to other packages that no extension point and no exported object allows. None changes a line number. */
import type { AnyNode } from 'acorn'
import type { PackageFeature } from '../../results/suite-results.ts'
import { parseSource } from '../parse-source.ts'
import { HOOKS, VITEST_RUNNER } from '../packages/files.ts'

export interface Edit {
  /** Matches the path within node_modules. */
  readonly file: RegExp
  /** Tells the files and versions that need the edit from the others. */
  readonly neededIf: RegExp
  /** What is lost if the edit does not fit. */
  readonly feature: PackageFeature
  /** The first pattern that occurs is replaced. */
  readonly changes: readonly (readonly [pattern: RegExp, replacement: string])[]
}

function nextFrom(mock: string): string {
  return `(${HOOKS} ? ${HOOKS}.nextImplementation($1, ${mock}) : $&)`
}

export const EDITS: readonly Edit[] = [
  // A mock of vitest or jest takes its next implementation from a private queue. A proxy around the mock would not do,
  // because its methods return the mock itself.
  {
    file: /^(?:@vitest\/spy|vitest)\/dist\//,
    neededIf: /\b_isMockFunction"?(?: = |, )|\.mockImplementationOnce ?=/,
    feature: 'mocks',
    changes: [
      [/\b(config\.onceMockImplementations)\.shift\(\)/, nextFrom('mock')],
      [/\b\w+Shift\((config\.onceMockImplementations)\)/, nextFrom('mock')],
      [/\b(onceImplementations)\.shift\(\)/, nextFrom('stub')],
    ],
  },
  {
    file: /^jest-mock\/build\/index\.js$/,
    neededIf: /mockImplementationOnce/,
    feature: 'mocks',
    changes: [[/(?<=specificMockImpl = )(mockConfig\.specificMockImpls)\.shift\(\)/, nextFrom('f')]],
  },
  // All fakes of sinon call one function, which its ES module does not export.
  {
    file: /^sinon\/(?:lib\/sinon\/proxy-invoke|pkg\/)/,
    neededIf: /thisValues/,
    feature: 'mocks',
    changes: [
      [
        /function invoke(?:\$?\d+)?\(func, thisValue, args\) \{/,
        `$& func = ${HOOKS}?.beforeSinonCall(this, func) ?? func;`,
      ],
    ],
  },
  // Besides its timer, vitest compares a private clock with a test's deadline, which must exclude Petrel's pauses.
  {
    file: VITEST_RUNNER,
    neededIf: /\brejectTimeoutError\b|\bclass TaskDeadline\b/,
    feature: 'timeouts',
    changes: [[/\(\) (?:- startTime >= timeout|>= this\.endTime)\b/, `$& + (${HOOKS}?.pausedMs() ?? 0)`]],
  },
  // Prisma 6 never releases a connection whose COMMIT has failed, so the faults of trials would empty the suite's pool.
  // Its transaction manager is private.
  {
    file: /^[@.]prisma\/[^/]+\/runtime\/client\.m?js$/,
    neededIf: /\), ?await \w+\.transaction\.commit\(\)/,
    feature: 'failed commits',
    changes: [
      [
        /\.executeRaw\(\w+\)\)(?=,await (\w+\.transaction)\.commit\(\))/,
        `$&.catch(async (error) => { if (${HOOKS}?.isInTrial()) await $1.rollback(); throw error })`,
      ],
    ],
  },
]

/** Returns undefined if no pattern occurs, or if the result would not parse. */
export function applyEdit({ changes }: Edit, source: string): string | undefined {
  const change = changes.find(([pattern]) => pattern.test(source))
  if (change === undefined) return undefined
  const edited = source.replace(...change)
  return parseSource(edited) === undefined ? undefined : edited
}

/** Begins each function of a file with a statement. Returns undefined if the source does not parse. */
export function prependToFunctions(source: string, statement: string): string | undefined {
  const program = parseSource(source)
  if (program === undefined) return undefined
  const offsets = [...listFunctionStarts(program)].sort((a, b) => a - b)
  const parts = [0, ...offsets].map((start, index) => source.slice(start, offsets[index]))
  return parts.join(`;${statement};`)
}

function* listFunctionStarts(node: AnyNode): Generator<number> {
  if ('params' in node && node.body.type === 'BlockStatement') {
    const directives = node.body.body.filter((statement) => 'directive' in statement)
    yield directives.at(-1)?.end ?? node.body.start + 1
  }
  for (const child of Object.values(node).flat()) if (typeof child?.type === 'string') yield* listFunctionStarts(child)
}
