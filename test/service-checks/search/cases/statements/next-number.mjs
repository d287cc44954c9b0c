// One statement reads the highest number and inserts the next. Fix: a unique constraint, and another attempt.
const INSERT = 'INSERT INTO invoices SELECT coalesce(max(number), 0) + 1 FROM invoices'
const FORMS = {
  simple: [INSERT],
  parameters: [INSERT.replace('+ 1', '+ $1'), 1],
  function: ['SELECT issue()'],
  trigger: ['INSERT INTO orders VALUES ($1)', 'pen'],
}
export default {
  replicas: 1,
  schema: (fixed, { isDeferred }) => `
    CREATE TABLE invoices (number int ${fixed ? 'UNIQUE' : ''} ${fixed && isDeferred ? 'INITIALLY DEFERRED' : ''});
    CREATE TABLE orders (item text);
    CREATE FUNCTION issue() RETURNS void LANGUAGE sql AS '${INSERT}';
    CREATE FUNCTION on_order() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN ${INSERT}; RETURN NEW; END';
    CREATE TRIGGER bill AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION on_order()`,
  routes: ({ q, env }) => {
    const issue = () => q(...FORMS[JSON.parse(env.SERVICE).form ?? 'simple'])
    return {
      'POST /invoices': () => issue().catch((error) => (error.code === '23505' ? issue() : Promise.reject(error))),
    }
  },
  test: ({ post }) => ({ operations: { invoice: () => post('/invoices') } }),
}
