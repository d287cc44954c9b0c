import { expect, test } from 'vitest'
import type { Remedy } from '../../service-checks/results/finding-cause.ts'
import { OPERATION_CHECKS } from '../../service-checks/results/operation-results.ts'
import { anchors } from '../tidy/links.ts'
import { RECIPES, RECIPES_PAGE } from './recipes/page.ts'

/** A record, so that the compiler asks for each new kind. */
const REMEDIES: Record<Remedy['kind'], true> = {
  'atomic-update': true,
  'row-lock': true,
  'unique-constraint': true,
  'conditional-update': true,
  'one-transaction': true,
  'idempotency-key': true,
  outbox: true,
  'checked-commit': true,
  'lock-order': true,
}

test.each(Object.keys(REMEDIES))('the link of a report to the recipe %s has a target', (kind) => {
  expect([...anchors(RECIPES_PAGE)]).toContain(kind)
})

test.each(OPERATION_CHECKS)('a recipe shows a finding of the kind %s', (check) => {
  expect(RECIPES.map(({ report }) => report).join('')).toMatch(new RegExp(`^\\d+\\. ${check}: `, 'm'))
})
