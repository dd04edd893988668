import { relative, resolve, sep } from "node:path";

const EQUALITY = "BinaryExpression[operator=/^[!=]==?$/]";

/** Matches a variable or a property of this name, also after `?.`, at a path below the selected node. */
const named = (path, name) =>
    `:matches([${path}.name=${name}], [${path}.property.name=${name}], [${path}.expression.property.name=${name}])`;

/** Comparisons of such a variable or property with one of these strings. */
const compared = (name, values) => [
    `${EQUALITY}${named("left", name)}[right.value=${values}]`,
    `${EQUALITY}${named("right", name)}[left.value=${values}]`,
    `SwitchStatement${named("discriminant", name)} > SwitchCase[test.value=${values}]`,
];

const SEAMS = [
    {
        inside: /^(maintenance\/ports\/distributions\/|steps\/hostProfile\.ts)/,
        message: "Do not test who installed the cluster; use a property of distributionOf() or profileOf().",
        selectors: [
            "MemberExpression:matches([property.name=installer], [property.value=installer])",
            "ObjectPattern > Property[key.name=installer]",
            "BinaryExpression[operator=in][left.value=/^(installer|layout)$/]",
            ...compared("name", "/^(quorate|kubeadm|kubespray)$/"),
            `:matches(${EQUALITY}, LogicalExpression[operator="&&"])${named("left", "layout")}`,
            `${EQUALITY}${named("right", "layout")}`,
            `:matches(IfStatement, ConditionalExpression)${named("test", "layout")}`,
            `UnaryExpression[operator="!"]${named("argument", "layout")}`,
        ],
    },
    {
        // `quorate init` and the steps create the endpoint that a stack configures.
        inside: /^(maintenance\/(adapters\/loadBalancers\/|setup\/init\/|cli\/commands\/runInit\.ts)|steps\/)/,
        message: "Do not test the kind of endpoint or load balancer; use maintenance/adapters/loadBalancers/design.ts.",
        selectors: [
            `MemberExpression[property.name=kind]${named("object", "/(endpoint|balancer)$/i")}`,
            `VariableDeclarator${named("init", "/(endpoint|balancer)$/i")} > ObjectPattern > Property[key.name=kind]`,
            "Property[key.name=endpoint] > ObjectPattern > Property[key.name=kind]",
            ...compared("kind", "/^(haproxy|pound|hand-written|keepalived|kube-vip|external)$/"),
        ],
    },
];

/** An ESLint rule: only the distributions know the installer, and only their adapters know the endpoint's kind. */
export const seams = {
    meta: { type: "problem", schema: [] },
    create(context) {
        const file = relative(resolve(import.meta.dirname, "../.."), context.filename).replaceAll(sep, "/");
        const listeners = SEAMS.filter(({ inside }) => !inside.test(file)).map(({ selectors, message }) => [
            selectors.join(", "),
            (node) => context.report({ node, message }),
        ]);
        return Object.fromEntries(listeners);
    },
};
