import { basename, isAbsolute, relative, sep } from 'node:path'
import { hex } from '../../sim/events/run-record.ts'
import type { StackFrame } from '../../sim/process/stack.ts'
import { mixText } from '../../sim/random/mix.ts'
import type { Place } from '../helpers/place.ts'
import { readSourceLines } from '../helpers/source-lines.ts'
import { asPetrel } from './inline-client.ts'

const MINIFIED_LINE_LENGTH = 500

/** Returns the lines of a source file. It reads the real disk, even while a simulated program runs. */
export function linesOf(path: string): readonly string[] {
  return asPetrel(() => readSourceLines(path))
}

/** A path of this host as reports show it. */
export function shownPath(path: string, place: Place): string {
  return isAbsolute(path) ? relative(place.root, path).replaceAll(sep, '/') : path
}

/**
 * Identifies the place of a failure. A line is known by its words instead of its number, so that a saved fingerprint
 * survives edits elsewhere in the file, such as added logging.
 */
export function placeOf(kind: string, frames: readonly StackFrame[]): string {
  const words = (text: string): string => text.replaceAll(/\s\/\/ .*|[\s;,'"`]/g, '')
  const names = frames.map(({ file, line, column }) => {
    const lines = linesOf(file)
    const text = lines[line - 1]
    if (text === undefined || text.length > MINIFIED_LINE_LENGTH) return `${basename(file)}:${line}:${column}`
    const own = words(text)
    return `${basename(file)} ${own} ${lines.slice(0, line).filter((other) => words(other) === own).length}`
  })
  return hex(mixText(0, [kind, ...new Set(names)].join('\n')))
}
