require('./payment.cjs')(require('petrel/testing'))

test('the other entry points can be required', () => {
  expect(require('petrel').linearizable).toBe(require('petrel/checks').linearizable)
})
