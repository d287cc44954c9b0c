import * as fc from 'fast-check'

/** The input for which a property fails, or null if it holds. */
export async function findCounterexample<Input>(
  property: fc.Property<Input>,
  parameters: fc.Parameters<Input>,
): Promise<Input | null> {
  let found: Input | null = null
  const keep: fc.Plugin<Input> = () => ({
    onAllRunsComplete: ({ counterexample }) => {
      found = counterexample
    },
  })
  await fc.assert(property, { ...parameters, noDefaultPlugins: true, plugins: [keep] })
  return found
}
