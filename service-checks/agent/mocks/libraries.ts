/** Connects the mocks of jest, vitest, sinon and node:test. */
import { type AnyFunction, type Arguments, intercept } from '../native.ts'
import { isInTrial } from '../state.ts'
import { noteOriginalCall, noteTrialCall } from './calls.ts'

type Records = Record<string, unknown[] | undefined>

interface JestMock {
  readonly mock: Records
  getMockName(): string
  getMockImplementation(): AnyFunction | undefined
}

interface SinonFake {
  readonly displayName?: string
  /** Those of `withArgs`. */
  readonly fakes?: readonly object[]
}

type NodeMock = AnyFunction & { readonly mock: { callCount(): number } }

const RECORDS = ['calls', 'results', 'settledResults', 'resolves', 'contexts', 'instances', 'invocationCallOrder']
/** Up to version 3, vitest keeps some records here. */
const TINYSPY = Symbol.for('tinyspy:spy')

/** Takes the place of `queue.shift()` in jest and vitest, which have just recorded a call. */
export function nextImplementation(queue: AnyFunction[], mock: JestMock): AnyFunction | undefined {
  if (!isInTrial()) {
    noteOriginalCall(mock, mock.getMockName(), queue[0] ?? mock.getMockImplementation())
    return queue.shift()
  }
  return noteTrialCall(mock, mock.getMockName(), mock.getMockImplementation(), () => {
    const count = mock.mock['calls']!.length - 1
    return () => {
      for (const records of [mock.mock, Reflect.get(mock, TINYSPY) as Records | undefined])
        for (const name of RECORDS) records?.[name]?.splice(count)
      Reflect.set(mock.mock, 'lastCall', mock.mock['calls']!.at(-1))
    }
  })
}

/**
 * Notes a call to a sinon fake, and returns the function to run in place of `behaviour`. sinon keeps all its records in
 * properties of the fake, so those are restored after the trials.
 */
export function beforeSinonCall(fake: SinonFake, behaviour: AnyFunction): AnyFunction | undefined {
  if (!isInTrial()) {
    noteOriginalCall(fake, fake.displayName ?? '', undefined)
    return behaviour
  }
  return noteTrialCall(fake, fake.displayName ?? '', behaviour, () => {
    const saved = [fake, ...(fake.fakes ?? [])].flatMap((owner) =>
      Object.entries(Object.getOwnPropertyDescriptors(owner))
        .filter(([, { writable }]) => writable === true)
        .map(([name, { value }]) => ({ owner, name, value: Array.isArray(value) ? [...value] : value })),
    )
    return () => saved.forEach(({ owner, name, value }) => Reflect.set(owner, name, value))
  })
}

export function watchNodeMocks(): void {
  const tracker: object = Object.getPrototypeOf(process.getBuiltinModule('node:test').mock)
  const lastFunction = (candidates: Arguments): AnyFunction =>
    [...candidates].reverse().find((one) => typeof one === 'function') ?? (() => {})
  intercept(tracker, 'fn', (proceed, parameters) =>
    shielded(proceed() as NodeMock, lastFunction(parameters), parameters[0]?.name ?? ''),
  )
  intercept(tracker, 'method', (proceed, [object, name, ...rest]) => {
    if (rest.some((options) => options?.getter || options?.setter)) return proceed()
    const implementation = lastFunction([object?.[name], ...rest])
    const value = shielded(proceed() as NodeMock, implementation, String(name))
    Object.defineProperty(object, name, { value })
    return value
  })
}

/** The records of node:test are private, so the calls of a trial go past its mock. */
function shielded(mock: NodeMock, first: AnyFunction, name: string): NodeMock {
  let usual = first
  const byCall = new Map<number, AnyFunction>()
  intercept(mock.mock, 'mockImplementation', (proceed, [implementation]) => {
    usual = implementation
    return proceed()
  })
  intercept(mock.mock, 'mockImplementationOnce', (proceed, [implementation, call = mock.mock.callCount()]) => {
    byCall.set(call, implementation)
    return proceed()
  })
  return new Proxy(mock, {
    apply: (_mock, self, parameters: Arguments) => {
      if (isInTrial()) return noteTrialCall(mock, name, usual, () => () => {})!.apply(self, parameters)
      const call = mock.mock.callCount()
      noteOriginalCall(mock, name, byCall.get(call) ?? usual)
      byCall.delete(call)
      return Reflect.apply(mock, self, parameters)
    },
  })
}
