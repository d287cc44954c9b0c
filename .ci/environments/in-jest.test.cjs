test('async nodes and tabs run as they do in plain Node', async () => {
  expect(await require('./scenarios.cjs')(require('petrel'))).toBe(process.env.EXPECTED)
}, 120_000)
