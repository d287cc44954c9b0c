/** Defines the same tests for both ways in which jest loads a package. */
module.exports = ({ checkOperations, simulation }) => {
  const services = (IDEMPOTENT) => ({
    api: { run: './payment/src/api.ts', env: { BANK: 'http://bank:3000', IDEMPOTENT } },
    bank: { run: './payment/test/bank.ts', faults: false },
  })
  const pay = () => fetch('http://api:3000/orders/o1/pay', { method: 'POST' })
  const payment = (IDEMPOTENT) =>
    simulation({ services: services(IDEMPOTENT), runs: 30 }, async (sim) => {
      await sim.withFaults(() => sim.eventually(async () => (await pay()).ok, { timeout: '10m' }))
      await new Promise((resolve) => setTimeout(resolve, 60_000))
      expect(await (await fetch('http://bank:3000/charges')).json()).toStrictEqual([{ order: 'o1' }])
    })

  test('a double charge is found', () => expect(payment('')).rejects.toThrow(/npx jest .* -t 'a double[^]*is lost/))
  test('an idempotency key prevents it', () => payment('yes'))
  test('checkOperations finds it without an assertion', () =>
    expect(checkOperations({ services: services(''), operations: { pay }, fakes: ['bank'] })).rejects.toThrow(
      'repeated: pay',
    ))
  test('the default timeout is lifted', () => new Promise((resolve) => setTimeout(resolve, 5500)))
}
