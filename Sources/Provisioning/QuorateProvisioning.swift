// What hosts lack: which programs belong together (Catalog), where they come from (Supplies), how they are downloaded
// (Downloads), and the file that brings them to sites without a network (Bundles).
