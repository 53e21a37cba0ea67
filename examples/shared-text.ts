// Two editors of one text, with Yjs. One is offline for a while, and both end with the same text.
//
// The text is a sequence CRDT: each character has an id, and an insertion names its neighbours instead of a position.
// So it keeps its place when others change the text before it.
import { connect } from "@coterie/client";
import { CoterieProvider } from "@coterie/yjs";
import { Doc } from "yjs";

await using adasStore = await connect();
await using bobsStore = await connect();
const name = `note-${crypto.randomUUID()}`;
const [ada, bob] = [new Doc(), new Doc()];
const show = (when: string) => console.log(`${when}: ${ada.getText()} | ${bob.getText()}`);
const nextChange = (doc: Doc) => new Promise((resolve) => doc.once("update", resolve));

const adasProvider = new CoterieProvider(adasStore, name, ada);
let bobsProvider = new CoterieProvider(bobsStore, name, bob);
ada.getText().insert(0, "buy tea");
await nextChange(bob);
show("live");

await bobsProvider.close();
ada.getText().insert(4, "green ");
bob.getText().insert(7, " and milk");
await adasProvider.sync();
show("offline");

bobsProvider = new CoterieProvider(bobsStore, name, bob);
await Promise.all([nextChange(ada), nextChange(bob)]);
show("back");
await Promise.all([adasProvider.close(), bobsProvider.close()]);
