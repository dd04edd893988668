import "../../../examples/application";
