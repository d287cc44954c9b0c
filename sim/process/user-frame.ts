import { ownFolderOf } from './own-folders.ts'
import { isPackageFrame, parseStack, pathOf, positionOf, type StackFrame } from './stack.ts'

/** Petrel's modules that call user code. Stack frames below them only show how the run was started. */
const CALLERS =
  /^(?:sim\/process\/(?:handlers|processes)|explore\/run\/(?:asked|watch|run)|explore\/exhaustive\/[\w/-]+)\.[jt]s$/
/** The bundled state machines count as code under test if the stack has no user code. */
const MACHINES = /^(?:nodes|scenarios)\//

/** The modules of `defineScenario` and `defineSystem`. */
const DEFINERS = /^(?:explore|nodes\/system)\//

/** Petrel's folder, as stacks name it. */
const HOME = (parseStack(new Error('here').stack)[0]?.file ?? '')
  .replaceAll('\\', '/')
  .replace(/sim\/process\/user-frame\.[jt]s$/, '')

/** The position, as `file:line:column`, of the first frame that is in neither Petrel nor a package. */
export function userFrame(error: unknown): string | undefined {
  const frames = framesUnderTest(error instanceof Error ? error.stack : undefined)
  const frame = frames.find((one) => ownPath(one) === undefined && !isPackageFrame(one)) ?? frames[0]
  return frame && positionOf(frame)
}

/** The file of the user's code that has called Petrel. Undefined if Petrel has called itself. */
export function userFile({ stack }: Error): string | undefined {
  const caller = parseStack(stack).find((frame) => !DEFINERS.test(ownPath(frame) ?? ''))
  return caller === undefined || ownPath(caller) !== undefined ? undefined : caller.file
}

/** The frames of a stack that belong to the code under test or to its packages. */
export function framesUnderTest(stack: unknown): readonly StackFrame[] {
  const frames = parseStack(stack)
  const end = frames.findIndex((frame) => CALLERS.test(ownPath(frame) ?? ''))
  return frames.slice(0, end < 0 ? undefined : end).filter((frame) => {
    const own = ownPath(frame)
    return own === undefined || MACHINES.test(own)
  })
}

function ownPath({ file }: Pick<StackFrame, 'file'>): string | undefined {
  const path = file.replaceAll('\\', '/')
  const relativePath = path.slice(HOME.length)
  return path.startsWith(HOME) && ownFolderOf(relativePath) !== undefined ? relativePath : undefined
}

/** Whether a script, given by its path or its URL, is a part of Petrel. */
export function isOwnUrl(url: string): boolean {
  return ownPath({ file: pathOf(url) }) !== undefined
}
