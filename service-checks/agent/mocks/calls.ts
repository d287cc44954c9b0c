/** Gives each copy of a request what the mocks gave the original, counts its calls, and hides them from the tests. */
import type { MockCalls } from '../protocol.ts'
import { ownFramesOf, stackHolder } from '../frames.ts'
import type { AnyFunction } from '../native.ts'
import { origins } from '../state.ts'
import { nameByCaller } from './names.ts'
import { failMockAt, wrapAsStep } from './steps.ts'

interface UsedMock extends Omit<MockCalls, 'calls'> {
  calls: number
  readonly forget: () => void
}

/** What the libraries call a mock that has no name. */
const ANONYMOUS = new Set(['', 'jest.fn()', 'vi.fn()', 'spy', 'stub', 'fake'])

const used = new Map<object, UsedMock>()

export function noteOriginalCall(mock: object, name: string, implementation: AnyFunction | undefined): void {
  const origin = origins.getStore()
  if (origin === undefined || origin.isOver) return
  origin.onMockCall?.(mock, ANONYMOUS.has(name) ? '' : name)
  if (!origin.implementations.has(mock)) origin.implementations.set(mock, [])
  origin.implementations.get(mock)!.push(implementation)
}

/**
 * Returns the implementation to run, which is `usual` if the original request has used none. `save` is called once in a
 * check, and returns the function that makes the mock forget its later calls.
 */
export function noteTrialCall(
  mock: object,
  name: string,
  usual: AnyFunction | undefined,
  save: () => () => void,
): AnyFunction | undefined {
  if (!used.has(mock)) {
    const stack = stackHolder()
    const [caller] = ownFramesOf(stack)
    const shownName = ANONYMOUS.has(name) ? nameByCaller(stack) : name
    used.set(mock, { id: used.size, name: shownName, caller, calls: 0, forget: save() })
  }
  const record = used.get(mock)!
  record.calls++
  // A retry calls a mock more often than the original did.
  const left = origins.getStore()!.implementations.get(mock) ?? []
  const implementation = (left.length > 1 ? left.shift() : left[0]) ?? usual
  return implementation && wrapAsStep({ step: `mock ${record.id}`, name: record.name }, implementation)
}

/** The calls since this was last asked. */
export function takeMockCalls(): readonly MockCalls[] {
  failMockAt(undefined)
  const counts = Array.from(used.values(), ({ id, name, caller, calls }) => ({ id, name, caller, calls }))
  for (const mock of used.values()) mock.calls = 0
  return counts
}

export function forgetTrialCalls(): void {
  for (const { forget } of used.values()) forget()
  used.clear()
}

export function hasCalledMocks(): boolean {
  return used.size > 0
}
