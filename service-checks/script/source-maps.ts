import { hostPosition } from '../../nodejs/host/host-source-maps.ts'
import type { StackOf } from '../../nodejs/host/stacks.ts'
import { frameText, parseFrame } from '../../sim/process/stack.ts'

/** Maps the positions in a stack of a test file, which the test runner or a loader has compiled, to its source. */
export function mapTestStack(stack: string): string {
  return stack.replaceAll(/^ +at .+/gm, (text) => {
    const frame = parseFrame(text)
    if (frame === undefined) return text
    return `    at ${frameText({ ...frame, ...hostPosition(frame.file, frame.line, frame.column) })}`
  })
}

/** Jest installs a formatter with source maps in its sandbox. */
export function testStackFormatter(scope: typeof globalThis): StackOf {
  const own = scope === globalThis ? undefined : (scope.Error.prepareStackTrace as StackOf | undefined)
  return own ?? ((error, frames) => mapTestStack([error, ...frames].join('\n    at ')))
}
