/** A line of a stack trace that names a position in a file. */
export interface StackFrame {
  /** The function, or '' if it has no name. */
  readonly name: string
  /** A path, also where the stack has a file URL. */
  readonly file: string
  readonly line: number
  readonly column: number
  readonly isAsync: boolean
}

const FRAME = /^\s*at (async )?(.+):(\d+):(\d+)(\)?)$/
/** Both a function name and a path may contain " (". */
const PATH_START = / \((?=[\\/]|[A-Za-z]+:)/

/** Parses one line of a V8 stack trace. Undefined for the message, and for native or evaluated code. */
export function parseFrame(text: string): StackFrame | undefined {
  const [, async, rest, line, column, bracket] = FRAME.exec(text.trimEnd()) ?? []
  if (rest === undefined || rest.endsWith('<anonymous>')) return undefined
  const split = bracket === '' ? -1 : (PATH_START.exec(rest)?.index ?? rest.indexOf(' ('))
  return {
    name: rest.slice(0, Math.max(0, split)),
    file: pathOf(split < 0 ? rest : rest.slice(split + 2)),
    line: Number(line),
    column: Number(column),
    isAsync: async !== undefined,
  }
}

/** The frames of a stack trace, innermost first, without those of Node.js itself. */
export function parseStack(stack: unknown): readonly StackFrame[] {
  if (typeof stack !== 'string') return []
  return stack
    .split('\n')
    .flatMap((line) => parseFrame(line) ?? [])
    .filter(({ file }) => !file.startsWith('node:'))
}

export function positionOf({ file, line, column }: StackFrame): string {
  return `${file}:${line}:${column}`
}

/** A frame as V8 writes it after "at". */
export function frameText(frame: StackFrame): string {
  return `${frame.isAsync ? 'async ' : ''}${frame.name === '' ? positionOf(frame) : `${frame.name} (${positionOf(frame)})`}`
}

/** Formats a code location. The column is omitted, because instrumenting a program shifts it. */
export function siteText({ name, file, line }: Pick<StackFrame, 'name' | 'file' | 'line'>): string {
  return name === '' ? `${file}:${line}` : `${name} (${file}:${line})`
}

export function isPackageFrame({ file }: Pick<StackFrame, 'file'>): boolean {
  return /(?:^|[\\/])node_modules[\\/]/.test(file)
}

/** jsdom stands in for the browser, whose own code has no frames. */
export function isBrowserFrame(frame: Pick<StackFrame, 'file'>): boolean {
  return packageOfFrame(frame) === 'jsdom'
}

/** Also true in the runtime that Prisma copies into a project. */
export function isLibraryFrame(frame: Pick<StackFrame, 'file'>): boolean {
  return isPackageFrame(frame) || /prisma.*[\\/]runtime[\\/](?:client|library|wasm[\w-]*)\.[cm]?js$/.test(frame.file)
}

/** The name of the installed package that a frame is in. */
export function packageOfFrame({ file }: Pick<StackFrame, 'file'>): string | undefined {
  return /^(?:.*\/)?node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file.replaceAll('\\', '/'))?.[1]
}

export function pathOf(file: string): string {
  // Vite marks some imports of a test in a DOM environment with a query.
  if (!file.startsWith('file://')) return file.replace(/\?import$/, '')
  const path = file.replace(/^file:(?:\/\/\/(?=[A-Za-z]:)|\/\/(?=\/))?|[?#].*/g, '')
  try {
    return decodeURIComponent(path)
  } catch {
    // Some loaders do not escape a percent sign.
    return path
  }
}
