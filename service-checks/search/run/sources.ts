/** Chooses the line of the application that a report shows for a statement. */
import { join } from 'node:path'
import type { SourceLocation } from '../../../checks/verdict.ts'
import { readSourceLines } from '../../../nodejs/helpers/source-lines.ts'
import { isPackageFrame, packageOfFrame } from '../../../sim/process/stack.ts'
import { isWrite, type StepRequest } from '../../../sim/protocols/steps.ts'
import type { StoreRequest } from '../../../stores/contract/data-access.ts'

/** A longer line is generated code. */
const MAX_CODE_LENGTH = 300
/** A formatter puts a long statement on the line after the call, or on the one after that. */
const LINES_OF_A_CALL = 3
/** Enough for a verb and a table, and ends before the first value that a driver fills in. */
const TELLING_LENGTH = 18
/** The arguments of a query follow its first line. */
const FRAME = { linesBefore: 1, linesAfter: 6 }
/** A call of an ORM sends a few statements. A line that sends this many hands the whole request to a framework. */
const STATEMENTS_OF_A_FRAMEWORK = 7

const PLURAL_ENDING = /(?:ies|es|s|y)$/
const COMMENT = /^\s*(?:\/\/|\/?\*)/

export type Line = Pick<SourceLocation, 'file' | 'line'>

export interface SentStatement {
  readonly request: StepRequest
  /** The application's lines that led to it, innermost first. */
  readonly lines: () => readonly Line[]
}

export function lineOf({ file, line }: Line): string {
  return `${file}:${line}`
}

/** The paths of the lines start at `root`. */
export function sourceOf(
  { request, lines }: SentStatement,
  helpers: ReadonlySet<string>,
  root: string | undefined,
): SourceLocation | undefined {
  // This shows the caller of a helper that has sent nothing else.
  const spellsOutRequest = (line: Line): boolean =>
    readCode(root, line, LINES_OF_A_CALL)
      .join(' ')
      .replaceAll(/\s+/g, ' ')
      .includes(request.label.slice(0, TELLING_LENGTH))
  // A generic repository is given its table by a caller, so its own file never names it.
  const namesTable = ({ file }: Line): boolean => root !== undefined && mentionsTable(join(root, file), request)
  const callers = lines().filter((one) => !helpers.has(lineOf(one)))
  const chosen = callers.find(spellsOutRequest) ?? callers.find(namesTable) ?? callers[0] ?? lines()[0]
  return chosen && withCode(chosen, root)
}

function readCode(root: string | undefined, { file, line }: Line, count: number): readonly string[] {
  return root === undefined ? [] : readSourceLines(join(root, file)).slice(line - 1, line - 1 + count)
}

export function withCode(chosen: Line, root: string | undefined): SourceLocation {
  const { file, line } = chosen
  const [own = '', ...after] = readCode(root, chosen, 1 + FRAME.linesAfter)
  if (own.trim() === '' || own.length > MAX_CODE_LENGTH) return { file, line, code: undefined }
  const firstLine = Math.max(1, line - FRAME.linesBefore)
  const before = readCode(root, { file, line: firstLine }, line - firstLine)
  const shown = (text: string): string => (text.length > MAX_CODE_LENGTH ? '…' : text)
  return {
    file,
    line,
    code: own.trim(),
    indent: /^\s*/.exec(own)![0],
    before: before.map(shown),
    after: after.map(shown),
  }
}

/** Whether the code in a file has the last word of a request's table, such as `event` for `wallet_events`. */
function mentionsTable(path: string, request: Partial<StoreRequest>): boolean {
  const [table] = request.outline?.().tables ?? []
  const stem = table?.name.split(/[._]/).at(-1)!.replace(PLURAL_ENDING, '') ?? ''
  return stem !== '' && readSourceLines(path).some((text) => !COMMENT.test(text) && text.toLowerCase().includes(stem))
}

/**
 * The lines of helpers such as `query(sql)`, whose callers say more. Such a line sends different statements for different
 * callers. A line that makes an ORM send several has the same caller for all of them.
 */
export function helperLines(entries: readonly SentStatement[]): ReadonlySet<string> {
  const uses = entries.flatMap((entry) => {
    const lines = entry.lines().map(lineOf)
    // The key of a COMMIT names the first write of its transaction, which its line has not chosen.
    const key = entry.request.key.startsWith('COMMIT') ? 'COMMIT' : entry.request.key
    return lines.slice(0, -1).map((line, depth) => ({ line, caller: lines[depth + 1]!, key }))
  })
  const isHelper = (own: typeof uses): boolean => {
    const keysByCaller = [...Map.groupBy(own, ({ caller }) => caller).values()].map(
      (all) => new Set(all.map(({ key }) => key)),
    )
    return keysByCaller.some((keys) => keysByCaller.some((others) => ![...keys].some((key) => others.has(key))))
  }
  return new Set([...Map.groupBy(uses, ({ line }) => line)].filter(([, own]) => isHelper(own)).map(([line]) => line))
}

/**
 * If the application is itself a package, one line leads to its reads and writes alike: that of its query builder, or
 * the one that mounts it. This replaces that line by the first frame in which the statements differ.
 */
export function withTellingLines<Entry extends SentStatement>(
  entries: readonly Entry[],
  stackOf: (entry: Entry) => readonly Line[],
): Entry[] {
  const keyOf = (entry: Entry): string => entry.lines().map(lineOf).join()
  const byLines = Map.groupBy(entries, keyOf)
  return entries.map((entry) => {
    const [own] = entry.lines()
    if (own === undefined) return entry
    const alike = byLines.get(keyOf(entry))!
    const opposite = alike.filter(({ request }) => isWrite(request) !== isWrite(entry.request))
    const isInPackage = isPackageFrame(own)
    const isFramework =
      isInPackage || new Set(alike.map(({ request }) => request.key)).size >= STATEMENTS_OF_A_FRAMEWORK
    if (opposite.length === 0 || !isFramework) return entry
    const stack = stackOf(entry)
    const shared = new Set(opposite.flatMap(stackOf).map(lineOf))
    const outer = isInPackage ? stack.slice(stack.map(lineOf).indexOf(lineOf(own)) + 1) : stack
    const telling = outer.find(
      (line) => !shared.has(lineOf(line)) && packageOfFrame(line) !== packageOfFrame(stack[0]!),
    )
    return telling === undefined ? entry : { ...entry, lines: () => [telling] }
  })
}
