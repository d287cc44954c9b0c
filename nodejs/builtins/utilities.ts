import assert from 'node:assert'
import path from 'node:path'
import util from 'node:util'
import { parseStack } from '../../sim/process/stack.ts'
import { type AnyFunction, intercept } from '../host/intercept.ts'
import type { Program } from '../host/program.ts'
import { adopt, withAdopted } from '../host/realm/adopt.ts'
import { REFUSED, refused } from './refused.ts'

/** A copy of a module's exports, so that what a program patches there ends with it. */
export function copyOf(module: object, replaced: object = {}): object {
  const own = { ...Object.getOwnPropertyDescriptors(module), ...Object.getOwnPropertyDescriptors(replaced) }
  for (const [name, descriptor] of Object.entries<PropertyDescriptor>(own))
    // The setter of a lazily loaded export writes to the original.
    if (descriptor.set !== undefined && name !== 'INSPECT_MAX_BYTES')
      descriptor.set = (value: unknown) => void Object.defineProperty(copy, name, { value, writable: true })
  const copy = Object.defineProperties({}, own)
  return copy
}

/** `node:tty` of a program without a terminal. Colour packages query the prototype of `WriteStream`. */
export function ttyOf(): object {
  const [ReadStream, WriteStream] = ['tty.ReadStream', 'tty.WriteStream'].map((name) => refused(name, REFUSED['repl']!))
  Object.assign(WriteStream!.prototype as object, { hasColors: () => false, getColorDepth: () => 1 })
  return { isatty: () => false, ReadStream, WriteStream }
}

export function pathOf(): object {
  const own = { ...path.posix }
  return Object.assign(own, { posix: own })
}

function compareAcrossRealms(real: AnyFunction, self: unknown, items: unknown[]): unknown {
  return withAdopted(items[0] === items[1] ? [] : items.slice(0, 2), () => Reflect.apply(real, self, items))
}

const COMPARISONS = ['deepEqual', 'notDeepEqual', 'deepStrictEqual', 'notDeepStrictEqual', 'partialDeepStrictEqual']

/** `node:assert`, for which arrays and objects of Node's library equal those of the program. */
export function assertOf(): object {
  const [loose, strict] = [assert, assert.strict].map((real) => {
    // A bound function adds no stack frame, so a failure still points at the caller.
    const own = Object.assign(real.bind(undefined), real)
    for (const name of COMPARISONS) intercept(own, name, compareAcrossRealms)
    return own
  })
  Object.assign(strict!, { strict })
  return Object.assign(loose!, { strict, ok: loose })
}

/** Node's own has the host's paths, and script ids that differ between runs. */
function getCallSites(count: unknown): readonly object[] {
  const frames = parseStack(new Error('callers').stack).slice(0, typeof count === 'number' ? count : 10)
  return adopt(
    frames.map(({ name = '', file, line, column }) => ({
      functionName: name.replace(/^.*[. ]/, '').replace('<anonymous>', ''),
      scriptId: '0',
      scriptName: file,
      lineNumber: line,
      columnNumber: column,
      column,
    })),
  )
}

/** `node:util`, with the program's arguments, environment and output in place of the host's. */
export function utilOf(program: Program): object {
  const process = program.process as unknown as NodeJS.Process
  const sections = (program.spec.environment['NODE_DEBUG'] ?? '')
    .replace(/[^\w,*]/g, '\\$&')
    .replaceAll('*', '.*')
    .replaceAll(',', '|')
  const debuglog = (section: string, onReady?: (log: unknown) => void): object => {
    const enabled = new RegExp(`^(?:${sections})$`, 'i').test(section)
    let isReady = false
    const log = (...items: unknown[]): void => {
      if (!isReady) {
        isReady = true
        onReady?.(log)
      }
      if (enabled) process.stderr.write(`${section.toUpperCase()} ${process.pid}: ${util.format(...items)}\n`)
    }
    return Object.assign(log, { enabled })
  }
  const replaced = {
    debuglog,
    debug: debuglog,
    ...('getCallSites' in util && { getCallSites }),
    parseArgs: (config?: util.ParseArgsConfig) =>
      adopt(util.parseArgs({ ...config, args: config?.args ?? process.argv.slice(2) })),
    styleText: (format: never, text: string, options?: { readonly validateStream?: boolean }): unknown => {
      const styled: unknown = Reflect.apply(util.styleText, util, [format, text, { validateStream: false }])
      return options?.validateStream === false ? styled : text
    },
  }
  const own = copyOf(util, replaced)
  intercept(own, 'isDeepStrictEqual', compareAcrossRealms)
  return own
}
