// Valid code in the places where Petrel counts steps, guards regular expressions and redirects import().
const results = {}

results.astral = new RegExp('^(?:[a-z\\u{10000}-\\u{10FFFF}]|-)*$', 'u').test('a-🐦')
results.astralLiteral = /^(?:[😀-🙏]|-)+$/u.test('😀-')
results.nestedClass = new RegExp('^(?:[[a-z]--[aeiou]]|[\\q{xy}])+$', 'v').test('bxy')
results.backReference = /^(?<$quote>['"])(?:\k<$quote>|\1|x)*$/u.test('"x"')
results.patternAsText = 'aab'.match('(a+)+b')[0]

results.importAsBody = typeof (await (async () => import('node:path'))()).join
// oxfmt-ignore
results.importFirst = await (async () => { import('node:os'); return 'ok' })()
for (const name of ['node:url']) import(name)

const texts = ['aa']
results.literalAsBody = await (async () => /(a+)+$/.test(texts[0]))()
for (const text of texts) /(a+)+$/.test(text)
for (const text of texts) RegExp(text).test(text)
// oxfmt-ignore
for (const text of texts) {/(a+)+$/.test(text)}
results.constructorOfLiteral = String(new /(a+)+/.constructor('b'))

results.frozen = RegExp(Object.freeze(/(a+)+/)).source
results.ownRegExp = ((RegExp) => [RegExp(), RegExp(null), RegExp({ source: '(a+)+' })])((value) => value)

console.log(JSON.stringify(results))
