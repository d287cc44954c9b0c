import { expect, test } from 'vitest'
import { mayReadArgument } from '../../../explore/exhaustive/properties/arguments.ts'

/** A compiler would change the source of a function that is written here. */
function compile(source: string): () => unknown {
  return new Function(`return ${source}`)()
}

test.each(['view => view', '(view, memory) => f(...view)', '({ nodes: [first] }) => first', 'function check(view) {}'])(
  '%s cannot read a third argument',
  (source) => {
    expect(mayReadArgument(compile(source), 2)).toBe(false)
  },
)

test.each([
  '(view, memory, changed) => changed',
  '(view, ...rest) => rest[1]',
  '(view, memory = f(), changed) => changed',
  '(view /* ) */, ...rest) => rest[1]',
  'function (view) { return arguments[2] }',
  '((...all) => all[2]).bind(null)',
  'new Proxy((view) => view, {})',
])('%s may read a third argument', (source) => {
  expect(mayReadArgument(compile(source), 2)).toBe(true)
})
