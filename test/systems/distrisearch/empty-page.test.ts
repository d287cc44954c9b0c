import { expect, test } from 'vitest'
import { SearchView } from '../../../systems/distrisearch/page/search-view.ts'

test.each([
  ['guest', /^Log in/],
  ['', /^Drop some here/],
])('a page of the class %j without files advises %s', (className, advice) => {
  const texts = new Map<string, string>()
  const tools = { page: { body: { className } }, tell: texts.set.bind(texts), element: () => ({}), show: () => {} }
  SearchView.prototype.showNothing.call({ tools, filters: () => [] }, false, new URLSearchParams())
  expect(texts.get('advice')).toMatch(advice)
})
