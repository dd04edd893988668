import { Document, visit } from "yaml";

/**
 * Objects as YAML documents for Kubernetes' components. They read YAML 1.1, where no, on and y are booleans, so such
 * strings are quoted: a zone may be called "no".
 */
export function yamlDocuments(objects: readonly object[]): string {
    return objects.map(yamlDocument).join("---\n");
}

function yamlDocument(object: object): string {
    const document = new Document(object, { aliasDuplicateObjects: false, compat: "yaml-1.1" });
    visit(document, {
        Scalar(_, scalar) {
            if (typeof scalar.value === "string" && isNumberInGo(scalar.value)) scalar.type = "QUOTE_DOUBLE";
        },
    });
    return document.toString({ lineWidth: 0 });
}

/**
 * Whether go-yaml reads a string as a number. It drops underscores anywhere, and allows a sign in every base
 * (resolve.go).
 */
export function isNumberInGo(text: string): boolean {
    return /^[-+\d]\S*$/.test(text) && Number.isFinite(Number(text.replace(/^[-+]|_/g, "")));
}
