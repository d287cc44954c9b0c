import type { EventEmitter } from 'node:events'
import { checkType } from '../../host/arguments.ts'
import { adopt } from '../../host/realm/adopt.ts'

interface Options {
  readonly type?: unknown
  readonly code?: unknown
  readonly detail?: unknown
}

type Process = EventEmitter & { readonly noDeprecation?: boolean; readonly throwDeprecation?: boolean }

/** `process.emitWarning`: prints the warning and emits it as an event. */
export function warningsOf(self: Process, print: (text: string) => void) {
  return (warning: string | Error, ...more: unknown[]): void => {
    const [first, second] = more.map((item) => (typeof item === 'function' ? undefined : item))
    const hasOptions = typeof first === 'object' && first !== null && !Array.isArray(first)
    const { type = '', code, detail }: Options = hasOptions ? first : { type: first, code: second }
    checkType(type, 'type', 'string')
    if (code !== undefined) checkType(code, 'code', 'string')
    if (!(warning instanceof Error)) checkType(warning, 'warning', 'string')
    const error: Error & Options =
      typeof warning === 'string'
        ? Object.assign(adopt(new Error(warning)), {
            name: (type as string) || 'Warning',
            ...(code === undefined ? {} : { code }),
            ...(typeof detail === 'string' ? { detail } : {}),
          })
        : warning
    const isDeprecation = error.name === 'DeprecationWarning'
    if (isDeprecation && self.noDeprecation) return
    const isFatal = isDeprecation && self.throwDeprecation
    process.nextTick(() => {
      if (isFatal) throw error
      print(
        `${error.code === undefined ? '' : `[${String(error.code)}] `}${error.name}: ${error.message.replaceAll('\n', ' ')}`,
      )
      self.emit('warning', error)
    })
  }
}
