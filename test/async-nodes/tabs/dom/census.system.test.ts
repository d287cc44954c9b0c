import { describe, expect, test } from 'vitest'
import {
  CHROMIUM_VERSION,
  MISSING_ATTRIBUTES,
  MISSING_MEMBERS,
} from '../../../../async-nodes/browser/missing/census.ts'
import * as petrel from '../../../../index.ts'
import { takeCensus } from '../../../../scripts/missing-features.mjs'
import { hasBrowser, newPage } from '../../../cli/support/browser.ts'
import { EXTENDED } from '../../../support/extended.ts'

const wordsOf = (text = '') => text.split(/\s+/)

describe.runIf(hasBrowser)('Chromium', () => {
  test('has nothing that a page lacks and the list omits', async ({ skip }) => {
    const page = await newPage()
    const version = Number.parseInt(page.context().browser().version())
    // Each release adds features. The extended tests then ask for a new list, without stopping other work.
    skip(version > CHROMIUM_VERSION && !EXTENDED, `The list is that of Chromium ${CHROMIUM_VERSION}.`)
    const { members, attributes } = await takeCensus(page, petrel)
    expect(members.Window).toContain('Worker')
    const omitted = [
      ...Object.entries(members).flatMap(([owner, names]) =>
        names.filter((name) => !wordsOf(MISSING_MEMBERS[owner]).includes(name)).map((name) => `${owner}.${name}`),
      ),
      ...attributes.filter((name) => !wordsOf(MISSING_ATTRIBUTES).includes(name)),
    ]
    // An older release also has features that were removed since.
    skip(version < CHROMIUM_VERSION && omitted.length > 0, `Only Chromium ${version} has ${omitted.join(', ')}.`)
    expect(omitted, 'Run scripts/missing-features.mjs.').toEqual([])
  })
})
