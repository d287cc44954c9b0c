/** Set by `.ci/extended`, which runs every test file that imports this module. */
export const EXTENDED: boolean = process.env['PETREL_TEST_EXTENDED'] === '1'

/** Chooses between the everyday size of a test and its size in `.ci/extended`. */
export function sized<Size>(everyday: Size, extended: Size): Size {
  return EXTENDED ? extended : everyday
}

/** Returns `count` of the cases, which change with the commit (see sample-seed.ts). `.ci/extended` gets all of them. */
export function sample<Case>(cases: readonly Case[], count: number): readonly Case[] {
  if (EXTENDED || cases.length <= count) return cases
  const seed = Number(process.env['PETREL_TEST_SAMPLE'] ?? 0)
  if (!Number.isInteger(seed) || seed < 0) throw new Error('PETREL_TEST_SAMPLE must be a whole number.')
  return sampleWithSeed(cases, count, seed)
}

/** Returns `count` evenly spaced cases. The seed chooses the first. */
export function sampleWithSeed<Case>(cases: readonly Case[], count: number, seed: number): readonly Case[] {
  return Array.from({ length: count }, (_, index) => {
    const distance = Math.floor((index * cases.length) / count)
    return cases[(seed + distance) % cases.length]!
  })
}
