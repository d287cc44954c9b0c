import type { Place } from '../helpers/place.ts'
import { originalPosition } from './source-maps.ts'

/** A module that does not compile. Its stack points at the offending line. */
export class CompileError extends SyntaxError {
  constructor(reason: string, file: string, line: number, column: number) {
    super(`Cannot compile ${file}:${line}:${column}: ${reason}`)
    this.stack = `SyntaxError: ${this.message}\n    at ${file}:${line}:${column}`
  }
}

/** The engine gives the line of a syntax error in the first line of its stack. */
export function fromEngine({ message, stack = '' }: Error, file: string, place: Place): CompileError {
  const position = originalPosition(file, Number(/^.*:(\d+)\n/.exec(stack)?.[1] ?? 1), 1)
  return new CompileError(message, place.seen(position.file), position.line, 1)
}
