/** Set by `.ci/extended`, which runs every test file that imports this module. */
export const EXTENDED: boolean = process.env['PETREL_TEST_EXTENDED'] === '1'

/** Chooses between the everyday size of a test and its size in `.ci/extended`. */
export function sized<Size>(everyday: Size, extended: Size): Size {
  return EXTENDED ? extended : everyday
}

/** Returns `count` evenly spaced cases, starting with the first. `.ci/extended` gets all of them. */
export function sample<Case>(cases: readonly Case[], count: number): readonly Case[] {
  if (EXTENDED || cases.length <= count) return cases
  return Array.from({ length: count }, (_, index) => cases[Math.floor((index * cases.length) / count)]!)
}
